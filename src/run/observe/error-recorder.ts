import type { RecordEvent } from '../../history/events.js';
import { fingerprintError } from '../../history/log-error.js';
import { ErrorReader, type LogPosition, type ReadError } from './error-reader.js';

const BATCH_MS = 1000;
/** Limits the history of a node that floods its log with different errors. */
const MOST_IN_BATCH = 20;

/** Records the errors in the logs of one node. A standby can fail hundreds of times a second, so repeats are counted. */
export class ErrorRecorder {
  private readonly readers = new Map<LogPosition['source'], ErrorReader>();
  private readonly batch = new Map<string, ReadError & { count: number }>();
  private batchBeganMs = -Infinity;

  constructor(private readonly record: RecordEvent) {}

  read(line: string, at: LogPosition): void {
    const reader = this.readers.get(at.source) ?? new ErrorReader((error) => this.count(error));
    this.readers.set(at.source, reader);
    reader.read(line, at);
  }

  flush(): void {
    for (const reader of this.readers.values()) reader.flush();
    this.recordBatch();
  }

  private count(error: ReadError): void {
    if (Math.abs(error.t - this.batchBeganMs) >= BATCH_MS) {
      this.recordBatch();
      this.batchBeganMs = error.t;
    }
    const key = fingerprintError(error.message);
    const count = (this.batch.get(key)?.count ?? 0) + 1;
    if (count > 1 || this.batch.size < MOST_IN_BATCH) this.batch.set(key, { ...error, count });
  }

  private recordBatch(): void {
    for (const error of this.batch.values()) this.record({ kind: 'log-error', ...error });
    this.batch.clear();
  }
}
