import type { Base } from './events.js';

/** A difference between two readings of the state of a user's cluster. */
export interface Difference {
  /** Stable, for scripts: `leader`, `slots`, `unlogged` … `unread` says what could not be compared. */
  kind: string;
  text: string;
}

/** The state of a user's cluster was read again, after all else of the run had ended. */
export interface StateCompared extends Base {
  kind: 'state-compared';
  differences: Difference[];
}

/** What the archiver of a leader has shown. `off`: archive_mode is off there, unlike on the first leader. */
export type ArchiverOutcome =
  | { outcome: 'works' | 'off' }
  | { outcome: 'fails'; failedWal: string | null; waitingFiles?: number | undefined }
  | { outcome: 'unread'; reason: string };

/** A member of a user's cluster has become the leader, and its archiver was read until it had shown that. */
export type ArchiverRead = Base & ArchiverOutcome & { kind: 'archiver-read'; node: string };
