import { formatJson } from './json-output.js';
import { asChaosError, ExitCode, type ChaosError } from '../core/errors.js';
import { terminalWidth, useColor } from './run/screen.js';
import type { CommandResult } from './scenarios/list.js';
import { formatError } from './messages.js';
import { foldExitCodes } from './exit-code.js';

export type SummaryScreen = { width: number; color: boolean };

/** How a long command has ended. */
interface Ending {
  /** That of its runs. It is folded with the code of `failure`. */
  exitCode: ExitCode;
  /** What ended it early. */
  failure?: ChaosError | null;
  /** The command line that goes on after a failure. */
  resume?: string | undefined;
  /** What `--json` prints. */
  document: unknown;
  summary: (screen: SummaryScreen) => string;
}

/** Waits for the runs of a command. Returns what ended them early, if anything did. @throws UsageError */
export async function failureOf(runs: Promise<unknown>): Promise<ChaosError | null> {
  const failure = await runs.then(() => null, asChaosError);
  if (failure?.exitCode === ExitCode.usage) throw failure;
  return failure;
}

/** What a report says of a failure. Ctrl-C is no error. */
export function errorOf(failure: ChaosError | null | undefined): string | undefined {
  return failure?.exitCode === ExitCode.interrupted ? undefined : failure?.message;
}

/** Prints what was measured, however the command has ended, and last how to go on. */
export function endWith({ exitCode, failure, resume, document, summary }: Ending, json: boolean): CommandResult {
  const error = errorOf(failure);
  if (error !== undefined) process.stderr.write(formatError({ message: error, hint: failure?.hint }));
  const next = failure && resume !== undefined ? `\nTo resume: ${resume}\n` : '';
  if (json) process.stderr.write(next);
  const screen = { width: terminalWidth(process.stdout), color: useColor(process.stdout) };
  const stdout = json ? formatJson(document) : `\n${summary(screen)}${next}`;
  return { exitCode: failure ? foldExitCodes([exitCode, failure.exitCode]) : exitCode, stdout };
}
