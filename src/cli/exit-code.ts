import { ExitCode, type ChaosError } from '../core/errors.js';
import { foldVerdicts, WORST_FIRST } from '../verdict/checks/fold.js';
import type { Verdict } from '../verdict/checks/result.js';
import type { RunResult } from '../verdict/explain/run-result.js';

const CODES: Readonly<Record<Verdict, ExitCode>> = {
  pass: ExitCode.pass,
  fail: ExitCode.violated,
  error: ExitCode.environment,
  inconclusive: ExitCode.inconclusive,
  skipped: ExitCode.inconclusive,
};

/** The exit code of one verdict. Apart from `run`, whose modules take a second to load: `replay` needs few of them. */
export function exitCodeOfVerdict({ verdict }: Pick<RunResult, 'verdict'>): ExitCode {
  return CODES[verdict];
}

/** Ctrl-C and bad usage decide first, and then the worst verdict. */
export function foldExitCodes(codes: readonly ExitCode[]): ExitCode {
  const verdicts = WORST_FIRST.filter((verdict) => codes.includes(CODES[verdict]));
  return [ExitCode.interrupted, ExitCode.usage].find((code) => codes.includes(code)) ?? CODES[foldVerdicts(verdicts)];
}

/** The exit code of several runs, and of the errors that have ended some of them early. */
export function exitCodeOf(outcomes: readonly { result: RunResult; failure: ChaosError | null }[]): ExitCode {
  const codes = outcomes.flatMap(({ result, failure }) => [exitCodeOfVerdict(result), failure?.exitCode ?? []].flat());
  return foldExitCodes(codes);
}
