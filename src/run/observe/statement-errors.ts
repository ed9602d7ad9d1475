import type { RecordEvent } from '../../history/events.js';
import { fingerprintError } from '../../history/log-error.js';
import { READ_ONLY_ERROR } from '../../verdict/measure/outage/recovery.js';
import type { LogPosition } from './error-reader.js';
import { parseLogEntry } from './log-entry.js';
import { formatMessage } from './format-message.js';
import { maskServerMessage } from '../../cluster/components/patroni/mask-message.js';

/** The statements of the load, the probes, the drivers and the background load. */
const OF_HARNESS = /patroni_chaos|pgbench_/;
/** The start of a statement, up to its first value. */
const STATEMENT_START = /^[\w\s."]{0,60}/;
const REPEAT_MS = 1000;
/** A refused write counts as outage, so its time has to be known as well as that of a failed request. */
const READ_ONLY_REPEAT_MS = 100;
/** Limits the history of a node that logs ever new errors. */
const MOST_KINDS = 200;

/** Records the errors with which one node answers statements that are not the harness's. */
export class StatementErrorRecorder {
  private open: { message: string; at: LogPosition; hasStatement: boolean } | undefined;
  private readonly kinds = new Map<string, { recordedMs: number; unrecorded: number }>();

  constructor(
    private readonly record: RecordEvent,
    private readonly isNeeded: () => boolean = () => true,
  ) {}

  read(line: string, at: LogPosition): void {
    if (!this.isNeeded()) return;
    const entry = parseLogEntry(line);
    if (entry?.program === 'postgresql' && entry.level === 'ERROR') {
      this.open = { message: entry.message, at, hasStatement: false };
      // A line of CSV or JSON has the statement too.
      if (!line.includes('ERROR:  ')) this.close(line, '');
      return;
    }
    if (!this.open) return;
    if (entry?.level === 'STATEMENT') this.open.hasStatement = true;
    else if (entry && !['DETAIL', 'HINT', 'CONTEXT', 'QUERY', 'LOCATION'].includes(entry.level)) this.open = undefined;
    // A statement may begin with a line break.
    const statement = (entry?.message ?? line).trim();
    if (this.open?.hasStatement && statement !== '') this.close(statement, STATEMENT_START.exec(statement)?.[0] ?? '');
  }

  /** The first error of a kind is recorded at once, since the run waits for a time without one. */
  private close(text: string, start: string): void {
    const { open } = this;
    this.open = undefined;
    if (!open || OF_HARNESS.test(text)) return;
    const [message, statement] = [formatMessage(maskServerMessage('ERROR', open.message)), start.trim()];
    const key = fingerprintError(`${message} ${statement}`);
    const kind = this.kinds.get(key) ?? { recordedMs: -Infinity, unrecorded: 0 };
    if (!this.kinds.has(key) && this.kinds.size >= MOST_KINDS) return;
    this.kinds.set(key, kind);
    kind.unrecorded += 1;
    if (open.at.t - kind.recordedMs < (READ_ONLY_ERROR.test(message) ? READ_ONLY_REPEAT_MS : REPEAT_MS)) return;
    const { t, unc, src, node } = open.at;
    this.record({ kind: 'statement-error', t, unc, src, node, message, statement, count: kind.unrecorded });
    Object.assign(kind, { recordedMs: t, unrecorded: 0 });
  }
}
