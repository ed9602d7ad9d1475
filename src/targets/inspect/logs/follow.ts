import { PassThrough } from 'node:stream';
import type { LogSource } from '../../../cluster/components/log-source.js';
import { messageOf } from '../../../core/errors.js';
import { sleep } from '../../../core/wait.js';
import type { LogLine, Remote } from '../../../infra/remote/remote.js';
import { fileReader } from './file.js';
import { journalReader } from './journal.js';
import type { LogReader } from './reader.js';
import { scriptReader } from './script.js';
import { describeFailure } from '../../../core/command-failure.js';

export interface Following {
  /** Earlier lines are left out. On the host's clock, as `hostNow`. */
  sinceWallMs: number;
  hostNow: () => number;
  signal: AbortSignal;
  onLine: (line: LogLine) => void;
  /** Called with the reason when the log cannot be read, and with null when it is read again from where it broke. */
  onBreak?: (reason: string | null) => void;
}

/** Lines carry their own time, so this only delays a step that waits for one. */
const POLL_MS = 250;
const AGAIN_MS = 1000;

export function readerOf(
  source: LogSource,
  { sinceWallMs, hostNow }: Pick<Following, 'sinceWallMs' | 'hostNow'>,
): LogReader {
  if (source.kind === 'script') return scriptReader(source, sinceWallMs);
  return source.kind === 'journal' ? journalReader(source.unit, sinceWallMs) : fileReader(source, hostNow);
}

/** Follows a log on a host until the signal, also through a reboot or a lost connection. Never rejects. */
export async function followLog(remote: Remote, source: LogSource, following: Following): Promise<void> {
  const { signal, onBreak } = following;
  const reader = readerOf(source, following);
  const isOver = (): boolean => signal.aborted;
  while (!isOver()) {
    const reason = await followOnce(remote, reader, following).catch(messageOf);
    const state = isOver() ? null : await remote.state().catch(() => null);
    // A host that is down logs nothing.
    if (!isOver()) onBreak?.(state?.is === 'down' ? null : `cannot read ${reader.title}: ${reason}`);
    await sleep(AGAIN_MS, signal).catch(() => undefined);
  }
}

/** Returns why it has ended. */
async function followOnce(remote: Remote, reader: LogReader, { signal, onLine, onBreak }: Following): Promise<string> {
  const stdin = new PassThrough();
  const poll = reader.isPolled && setInterval(() => stdin.write('\n'), POLL_MS);
  // A command that fails at once has printed as much as one that follows a quiet log.
  let settled: NodeJS.Timeout | undefined;
  const onOutput = (output: string, from: string): void => {
    if (from !== 'stdout') return;
    settled ??= setTimeout(() => onBreak?.(null), AGAIN_MS);
    try {
      for (const line of reader.read(output)) onLine(line);
    } catch (error) {
      stdin.destroy(new Error(messageOf(error)));
    }
  };
  try {
    const command = reader.begin();
    return describeFailure(await remote.exec(command, { stdin, signal, onOutput }), command);
  } finally {
    clearInterval(poll);
    clearTimeout(settled);
  }
}
