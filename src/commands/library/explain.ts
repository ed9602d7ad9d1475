import { join } from 'node:path';
import { ChaosError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import type { RunOutcome } from './outcome.js';
import { renderSummary } from '../../verdict/report/summary.js';
import { reproduceCommand } from '../../run/output/reproduce.js';

const WIDTH = 100;

/** Explains why a run did not pass, for the message of a failing test: the summary, and what ended the run early. */
export async function explain({ result, events, directory, failure }: RunOutcome): Promise<string> {
  const runDir = shownPath(directory);
  const reproduce = await reproduceCommand(result, join(directory, 'scenario.yaml'));
  const summary = renderSummary(result, events, { width: WIDTH, color: false, runDir, reproduce });
  const why = result.cause ?? result.headline;
  const early = failure ? `\n${failure.message}${failure.hint === undefined ? '' : `\n${failure.hint}`}\n` : '';
  return `${result.scenario}: ${result.verdict}: ${why}\n${early}\n${summary}`;
}

/** The same in a few lines, for a test of an application. It continues a sentence. */
export function explainBriefly({ result, directory, failure }: RunOutcome): string {
  const what = result.verdict === 'fail' ? 'the cluster failed a check' : 'the run has no verdict on the cluster';
  const why = result.cause ?? failure?.message ?? result.headline;
  const lines = [`${what} (${result.verdict}).`, why, failure?.hint, `Report: ${shownPath(directory)}/report.html`];
  return lines.filter((line) => line !== undefined).join('\n');
}

/** An error without a stack trace into this package, which would only bury it. An error of ours adds its hint. */
export function createPlainError(text: string, cause?: unknown): Error {
  if (cause !== undefined && !(cause instanceof ChaosError)) return new Error(text, { cause });
  const error = new Error([text, cause?.message, cause?.hint].filter((line) => line !== undefined).join('\n'));
  error.stack = `${error.name}: ${error.message}`;
  return error;
}
