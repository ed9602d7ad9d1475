import { formatJson } from '../json-output.js';
import { bisectScenario, type BisectRequest } from '../../commands/bisect/bisect-scenario.js';
import { ExitCode, UsageError } from '../../core/errors.js';
import { shownPath } from '../../core/shown-path.js';
import { findScenario } from '../../scenario/file/find.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { log, openRunView } from '../run/run-progress.js';

export interface BisectCommandOptions extends BisectRequest {
  json: boolean;
}

/**
 * Finds the commit of Patroni from which on a scenario fails, or passes.
 * @throws UsageError for a bad ref, or if the scenario does not tell the two ends apart.
 */
export async function bisectCommand(name: string, { json, ...request }: BisectCommandOptions): Promise<CommandResult> {
  if (request.rounds === 0) throw new UsageError('expected --rounds of at least 1, got 0', { code: 'ROUNDS' });
  const context = { signal: interruptible(log), log, openView: openRunView };
  const { bisection, text, file } = await bisectScenario(await findScenario(name), request, context);
  const stdout = json ? formatJson(bisection) : `\n${text}\nlog  ${shownPath(file)}\n`;
  return { exitCode: ExitCode.pass, stdout };
}
