import { createReadStream } from 'node:fs';
import { UsageError } from '../core/errors.js';
import type { HistoryEvent } from './events.js';
import { upgradeHistory, type StoredEvent } from './upgrade.js';

/**
 * Reads a history.ndjson of any release. Drops a truncated last line: the harness was killed while writing it.
 * @throws UsageError HISTORY_INVALID with file:line for any other line that is not an event.
 */
export async function readHistory(file: string): Promise<HistoryEvent[]> {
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

/** Yields the lines of a file, one batch a chunk. Reading with Node's readline takes a fifth longer overall. */
async function* linesOf(file: string): AsyncGenerator<string[]> {
  let rest = '';
  for await (const chunk of createReadStream(file, 'utf8') as AsyncIterable<string>) {
    const lines = (rest + chunk).split('\n');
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
