import type { Base } from './events.js';

/** How far the loading of data has come. */
interface DataProgress extends Base {
  kind: 'data-progress';
  text: string;
}

/** The leader's data before the first fault. Recorded again after each of its checkpoints until then. */
export interface Database extends Base {
  kind: 'database';
  node: string;
  /** All databases but the templates. */
  bytes: number;
  /** Where a crash recovery would begin. */
  redoLsn: string;
  maxWalSize: string;
}

/** A second of the background load, or the end of one pgbench. */
export interface BackgroundLoad extends Base {
  kind: 'background';
  node: string;
  perSecond?: number;
  /** Why it ended. It starts again with the next acknowledged write. */
  ended?: string;
}

/** A log line about work whose length depends on the data. */
export interface RecoveryLog extends Base {
  kind: 'recovery-log';
  node: string;
  line: string;
}

/** What amcheck has found on a node that crashed or was rewound. */
export interface AmcheckResult {
  node: string;
  /** How many were checked, in all databases. */
  tables: number;
  indexes: number;
  /** The first few relations with damage. */
  damaged: { database: string; relation: string; message: string }[];
  /** Why the check is missing or incomplete. */
  unchecked?: string;
  /** The node did not answer the final read. */
  isDown?: true;
}

export interface Amcheck extends Base, AmcheckResult {
  kind: 'amcheck';
}

export type DataEvent = DataProgress | Database | BackgroundLoad | RecoveryLog | Amcheck;

/** Lines of PostgreSQL, pg_controldata, Patroni, and `--progress` of pg_rewind and pg_basebackup. */
const RECOVERY_LINES = {
  interrupted: /database system (?:shutdown )?was interrupted/,
  'copy-replay': /starting backup recovery/,
  'redo-from': /(?:redo starts at|Latest checkpoint's REDO location:) +([\dA-F]+\/[\dA-F]+)/,
  'redo-to': /(?:redo done|consistent recovery state reached) at ([\dA-F]+\/[\dA-F]+)/,
  ready: /database system is ready to accept (read.only )?connections/,
  'single-user': /doing crash recovery in a single user mode(?! in progress)/,
  'control-data': /Latest checkpoint location: +([\dA-F]+\/[\dA-F]+)/,
  checkpoint: /(?:checkpoint|restartpoint) starting: (.*)/,
  'checkpoint-done': /(?:checkpoint|restartpoint) complete: .*?wrote (\d+) buffers/,
  promote: /promoted self to leader|server promoting|received promote request/,
  rewind: /running pg_rewind from \S+=/,
  'rewind-done': /pg_rewind exit code=(\S+)/,
  'rewind-size': /\d+\/(\d+) kB \(100%\) copied/,
  backup: /trying to bootstrap from|^waiting for checkpoint/,
  'backup-size': /(\d+)\/\d+ kB \(\d+%\), \d+\/\d+ tablespace/,
  'backup-done': /replica has been created using/,
};

export interface RecoveryLine {
  mark: keyof typeof RECOVERY_LINES;
  /** What its pattern captures; empty if nothing. */
  value: string;
}

/** What a line says about such work; null for any other line. */
export function readRecoveryLine(line: string): RecoveryLine | null {
  for (const [mark, pattern] of Object.entries(RECOVERY_LINES)) {
    const found = pattern.exec(line);
    if (found) return { mark: mark as RecoveryLine['mark'], value: found[1] ?? '' };
  }
  return null;
}
