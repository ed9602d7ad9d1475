import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import type { Socket } from 'node:net';
import { delimiter, join } from 'node:path';
import { messageOf } from './errors.js';

/** Searched in addition to PATH, which often lacks the sbin directories. */
export const SYSTEM_FOLDERS = ['/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/local/bin', '/usr/bin', '/bin'];

/** The path of a program; null when it is not installed. */
export function findProgram(
  name: string,
  env: Readonly<Record<string, string | undefined>> = process.env,
): string | null {
  const folders = [...(env['PATH'] ?? '').split(delimiter).filter(Boolean), ...SYSTEM_FOLDERS];
  return folders.map((folder) => join(folder, name)).find(isExecutable) ?? null;
}

export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** The last lines of what a failed program wrote to stderr, or of the error itself. */
export function lastOutputLines(cause: unknown, lines = 5): string {
  // The whole message of execa has the program's standard output too.
  const { stderr, shortMessage } = cause as { stderr?: string; shortMessage?: string };
  return (stderr || shortMessage || messageOf(cause)).trim().split('\n').slice(-lines).join('\n');
}

/** Lets this process end while the child runs. The child's input ends then. */
export function leaveRunning(child: ChildProcessWithoutNullStreams): void {
  child.unref();
  for (const pipe of [child.stdin, child.stdout, child.stderr]) (pipe as Socket).unref();
}
