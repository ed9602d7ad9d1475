import { fingerprintDecision, type Decision } from '../../history/decision.js';
import type { RecordEvent } from '../../history/events.js';
import { fingerprintError } from '../../history/log-error.js';
import type { LogMessage } from '../../history/log-message.js';
import type { LogPosition } from './error-reader.js';
import { MessageReader, type ReadMessage } from './message-reader.js';

const BATCH_MS = 1000;
/** Messages that differ only in numbers are one kind. Within a batch, this many of a kind stay apart. */
const MOST_VARIANTS = 10;
/** With these two, a node adds at most 6,000 events to a history: the first of each kind, the repeats, and the rest. */
const MOST_KINDS = 1000;
const MOST_REPEATS = 4000;

type MessageEvent = Omit<Decision, 'id'> | Omit<LogMessage, 'id'>;

/** Records every message in the logs of one node, whatever it says, within a fixed number of events. */
export class MessageRecorder {
  hasDecisions = false;
  private readonly readers = new Map<LogPosition['source'], MessageReader>();
  private readonly batch = new Map<string, Map<string, MessageEvent>>();
  private batchBeganMs = -Infinity;
  private readonly kinds = new Set<string>();
  private repeats = 0;
  /** The repeats beyond MOST_REPEATS: for each kind its latest message, with the count of all. */
  private readonly rest = new Map<string, MessageEvent>();
  private hasOverflowed = false;

  constructor(
    private readonly record: RecordEvent,
    private readonly node: { isDatabase: boolean },
  ) {}

  read(line: string, at: LogPosition): void {
    const reader = this.readers.get(at.source) ?? new MessageReader((message) => this.count(message), this.node);
    this.readers.set(at.source, reader);
    reader.read(line, at);
  }

  flush(): void {
    for (const reader of this.readers.values()) reader.flush();
    this.recordBatch();
    for (const event of this.rest.values()) this.record(event);
    this.rest.clear();
  }

  private count({ at: { source: _source, ...at }, isDecision, program, level, message }: ReadMessage): void {
    if (Math.abs(at.t - this.batchBeganMs) >= BATCH_MS) {
      this.recordBatch();
      this.batchBeganMs = at.t;
    }
    this.hasDecisions ||= isDecision && program === 'patroni';
    const kind = fingerprintError(message);
    const variants = this.batch.get(kind) ?? new Map<string, MessageEvent>();
    this.batch.set(kind, variants);
    const variant = fingerprintDecision(message);
    const same = variants.get(variant) ?? [...variants.values()][MOST_VARIANTS - 1];
    if (same) same.count += 1;
    else if (isDecision) variants.set(variant, { kind: 'decision', ...at, message, count: 1 });
    else variants.set(variant, { kind: 'log-message', ...at, program, level, message, count: 1 });
  }

  private recordBatch(): void {
    for (const [kind, variants] of this.batch) for (const event of variants.values()) this.keep(kind, event);
    this.batch.clear();
  }

  private keep(kind: string, event: MessageEvent): void {
    if (this.kinds.has(kind)) {
      this.repeats += 1;
      if (this.repeats <= MOST_REPEATS) this.record(event);
      else this.rest.set(kind, { ...event, count: event.count + (this.rest.get(kind)?.count ?? 0) });
    } else if (this.kinds.size < MOST_KINDS) {
      this.kinds.add(kind);
      this.record(event);
    } else if (!this.hasOverflowed) {
      this.hasOverflowed = true;
      this.record({ kind: 'log-overflow', t: event.t, unc: event.unc, src: event.src, node: event.node });
    }
  }
}
