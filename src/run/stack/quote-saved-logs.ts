import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ChaosError, firstLine } from '../../core/errors.js';
import { parseStampedLines } from '../../infra/docker/container-log.js';
import { chooseReason, readStartErrors } from './start-errors.js';

const MOST_QUOTES = 2;

/** Adds what the nodes have logged as errors to the first line of a wait that ran out before the load began. */
export async function quoteSavedLogs(
  failure: ChaosError,
  logsDir: string,
  members: readonly string[],
): Promise<ChaosError> {
  const files = await readdir(logsDir);
  const nodes = members.filter((name) => files.includes(`${name}.log`));
  const quotes: string[] = [];
  for (const node of nodes) {
    const lines = parseStampedLines(await readFile(join(logsDir, `${node}.log`), 'utf8'));
    // Every new replica asks for its slot too early.
    const reason = chooseReason(readStartErrors(lines).filter(({ tag }) => tag !== 'slot-missing'));
    if (reason) quotes.push(`${node} logged “${reason.message}”`);
  }
  if (quotes.length === 0) return failure;
  const { message, code, exitCode, hint } = failure;
  const first = firstLine(message);
  const quoted = [first, ...quotes.slice(0, MOST_QUOTES)].join('; ') + message.slice(first.length);
  return new ChaosError(quoted, { code, exitCode, hint, cause: failure });
}
