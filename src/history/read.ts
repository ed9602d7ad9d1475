import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { getHeapStatistics } from 'node:v8';
import { UsageError } from '../core/errors.js';
import { GB, MB } from '../core/size.js';
import { formatBytes } from '../core/units.js';
import type { HistoryEvent } from './events.js';
import { upgradeHistory, type StoredEvent } from './upgrade.js';

const MOST_BYTES = GB;
const LONGEST_LINE = 16 * MB;
/** The heap that judging a history and writing its reports takes: twice its size, and this much for the program. */
const HEAP_PER_BYTE = 2;
const OWN_HEAP_BYTES = 100 * MB;

/**
 * Reads a history.ndjson of any release. Drops a truncated last line: the harness was killed while writing it.
 * @throws UsageError HISTORY_INVALID with file:line for any other line that is not an event, and
 * HISTORY_TOO_LARGE for a file or a line past its limit.
 */
export async function readHistory(file: string): Promise<HistoryEvent[]> {
  refuseIfTooLarge(file, (await stat(file)).size);
  const events: StoredEvent[] = [];
  let broken: number | null = null;
  let line = 0;
  for await (const lines of linesOf(file)) {
    for (const text of lines) {
      line += 1;
      if (broken !== null) throw notAnEvent(file, broken);
      if (text === '') continue;
      const event = parseEvent(text);
      if (event) events.push(event);
      else broken = line;
    }
  }
  return upgradeHistory(events);
}

function refuseIfTooLarge(file: string, bytes: number): void {
  const code = 'HISTORY_TOO_LARGE';
  const describe = (most: string): string =>
    `${file}: expected a history of at most ${most}, got ${formatBytes(bytes)}`;
  if (bytes > MOST_BYTES) throw new UsageError(describe(formatBytes(MOST_BYTES)), { code });
  const fittingBytes = Math.max(MB, (getHeapStatistics().heap_size_limit - OWN_HEAP_BYTES) / HEAP_PER_BYTE);
  if (bytes <= fittingBytes) return;
  const neededMegabytes = Math.ceil((HEAP_PER_BYTE * bytes + OWN_HEAP_BYTES) / MB);
  throw new UsageError(describe(`${formatBytes(fittingBytes)} with the memory that Node may use`), {
    code,
    hint: `Allow more with NODE_OPTIONS=--max-old-space-size=${neededMegabytes}`,
  });
}

/** Yields the lines of a file, one batch a chunk. Reading with Node's readline takes a fifth longer overall. */
async function* linesOf(file: string): AsyncGenerator<string[]> {
  let rest = '';
  for await (const chunk of createReadStream(file, 'utf8') as AsyncIterable<string>) {
    const lines = chunk.split('\n');
    const first = rest + (lines[0] ?? '');
    if (first.length > LONGEST_LINE)
      throw new UsageError(`${file}: expected lines of at most ${formatBytes(LONGEST_LINE)}, got a longer one`, {
        code: 'HISTORY_TOO_LARGE',
      });
    lines[0] = first;
    rest = lines.pop() ?? '';
    yield lines;
  }
  if (rest !== '') yield [rest];
}

function parseEvent(text: string): StoredEvent | null {
  try {
    const value: unknown = JSON.parse(text);
    const isEvent = typeof value === 'object' && value !== null && 'kind' in value && 't' in value && 'id' in value;
    return isEvent ? (value as StoredEvent) : null;
  } catch {
    return null;
  }
}

function notAnEvent(file: string, line: number): UsageError {
  return new UsageError(`${file}:${line}:1: expected one event of a history as JSON`, { code: 'HISTORY_INVALID' });
}
