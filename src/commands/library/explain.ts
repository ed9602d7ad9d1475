import { ChaosError } from '../../core/errors.js';
import { resolveManual } from '../../core/manual.js';
import { locatePackage } from '../../core/paths.js';
import { describeContext } from '../../run/output/reports.js';
import { formatResult } from '../../verdict/report/result/result.js';
import { wasMeasured } from '../../verdict/report/run-document.js';
import type { RunOutcome } from './outcome.js';

const SCREEN = { width: 80, color: false };

/** The result of a run that did not pass, as the command prints it: the message of a failing test. */
export async function explain({ result, events, directory, failure }: RunOutcome): Promise<string> {
  const context = { ...(await describeContext(result, directory)), hint: failure?.hint };
  const drawn = formatResult(result, context, SCREEN, wasMeasured(result, events)).trimEnd();
  // The result has only the first line of an error, and none that came after the verdict.
  const isTold = !failure || (result.cause !== null && !failure.message.includes('\n'));
  return isTold ? drawn : `${drawn}\n\n${failure.message}`;
}

/** The same for a test of an application. It continues a sentence. */
export async function explainBriefly(outcome: RunOutcome): Promise<string> {
  const { verdict, checks } = outcome.result;
  const isOfClients = checks.some((check) => check.verdict === 'fail' && check.name === 'clients');
  const what =
    verdict === 'fail'
      ? `${isOfClients ? 'a client' : 'the cluster'} failed a check`
      : 'the run has no verdict on the cluster';
  return `${what} (${verdict}).\n\n${await explain(outcome)}`;
}

/** An error without a stack trace into this package, which would only bury it. An error of ours adds its hint. */
export function createPlainError(text: string, cause?: unknown): Error {
  if (cause !== undefined && !(cause instanceof ChaosError)) return new Error(text, { cause });
  const lines = [text, cause?.message, cause?.hint].filter((line) => line !== undefined);
  const error = new Error(resolveManual(lines.join('\n'), locatePackage()));
  error.stack = `${error.name}: ${error.message}`;
  return error;
}
