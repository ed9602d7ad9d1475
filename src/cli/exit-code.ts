import { ExitCode, type ChaosError } from '../core/errors.js';
import type { RunResult } from '../verdict/explain/run-result.js';

/** The exit code of one verdict. Apart from `run`, whose modules take a second to load: `replay` needs few of them. */
export function exitCodeOfVerdict({ verdict }: Pick<RunResult, 'verdict'>): ExitCode {
  switch (verdict) {
    case 'pass':
      return ExitCode.pass;
    case 'fail':
      return ExitCode.violated;
    case 'error':
      return ExitCode.environment;
    case 'inconclusive':
    case 'skipped':
      return ExitCode.inconclusive;
  }
}

/** The worst outcome decides: an error of the harness, then a failed check, then inconclusive. */
export function exitCodeOf(outcomes: readonly { result: RunResult; failure: ChaosError | null }[]): ExitCode {
  // A run that could not go on may have proven a failure by then.
  const codes = outcomes.map(({ result, failure }) =>
    failure && failure.exitCode !== ExitCode.inconclusive ? failure.exitCode : exitCodeOfVerdict(result),
  );
  const order = [ExitCode.interrupted, ExitCode.usage, ExitCode.environment, ExitCode.violated, ExitCode.inconclusive];
  return order.find((code) => codes.includes(code)) ?? ExitCode.pass;
}
