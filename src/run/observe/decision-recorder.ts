import { fingerprintDecision, type Decision } from '../../history/decision.js';
import type { RecordEvent } from '../../history/events.js';
import type { LogPosition } from './error-reader.js';
import { parseLogEntry } from './log-entry.js';
import { formatMessage } from './mask-secrets.js';

const BATCH_MS = 1000;
/** Limits the history of a node that floods its log. A busy cycle of Patroni has about 20 lines. */
const MOST_IN_BATCH = 50;
const LONGEST_LINE = 2000;
/** pgBackRest and WAL-G log at INFO too, into the same output. */
const OF_BACKUP_TOOL = /\bP\d{2,3} +INFO: |^INFO: \d{4}\//;
/** The further lines of a tool's output, which Patroni passes on without a prefix. */
const OF_TOOL = /^pg_\w+: /;
/** A member's status or the parameters of a request. They are long, and can hold the user's own values. */
const OBJECT = /\{.*/s;

/** Records every line that Patroni logs at the level INFO on one node, whatever it says. */
export class DecisionRecorder {
  hasDecisions = false;
  private readonly batch = new Map<string, Omit<Decision, 'id'>>();
  private batchBeganMs = -Infinity;

  /** `members` are the names that stay readable where Patroni quotes them. */
  constructor(
    private readonly record: RecordEvent,
    private readonly members: readonly string[],
  ) {}

  read(whole: string, { source: _source, ...at }: LogPosition): void {
    if (Math.abs(at.t - this.batchBeganMs) >= BATCH_MS) {
      this.flush();
      this.batchBeganMs = at.t;
    }
    const line = whole.slice(0, whole.startsWith('{') ? undefined : LONGEST_LINE);
    const entry = parseLogEntry(line);
    const isInfo = entry?.program === 'patroni' && entry.level === 'INFO' && !OF_BACKUP_TOOL.test(line);
    if (!isInfo && !OF_TOOL.test(line)) return;
    this.hasDecisions ||= isInfo;
    const [first = '', ...further] = (isInfo ? entry.message : line).slice(0, LONGEST_LINE).split('\n');
    for (const text of [first, ...further.filter((one) => OF_TOOL.test(one))]) this.count(text, at);
  }

  flush(): void {
    for (const decision of this.batch.values()) this.record(decision);
    this.batch.clear();
  }

  private count(text: string, at: Omit<LogPosition, 'source'>): void {
    const message = formatMessage(text.replace(/^\s*std(?:out|err)=/, '').replace(OBJECT, '{…}'), this.members);
    if (message === '') return;
    const key = fingerprintDecision(message);
    const same = this.batch.get(key);
    if (same) same.count += 1;
    else if (this.batch.size < MOST_IN_BATCH) this.batch.set(key, { kind: 'decision', ...at, message, count: 1 });
  }
}
