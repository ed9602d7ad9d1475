import { NotPossibleError } from '../../core/errors.js';
import { kindOf } from '../steps/registry.js';
import type { Scenario } from './schema.js';
import { actionSteps } from './steps.js';
import { dataFilesOf } from './data.js';
import { clientsOf } from '../clients/schema.js';

/** Names the parts of a scenario that run its author's code. */
function commandsIn({ steps, stack }: Scenario): string[] {
  // On a project, pgbench's own scripts write to the user's tables too.
  const ofData = stack.project && stack.background ? ['the background load'] : dataFilesOf(stack);
  return actionSteps(steps)
    .filter(({ action }) => action.isCommand)
    .map(({ step, index }) => `step ${index + 1} (${kindOf(step).key})`)
    .concat(ofData);
}

function imagesIn({ clients }: Scenario): string[] {
  return clientsOf(clients).flatMap(({ name, image }) => (image ? `the image of the client ${name}` : []));
}

/**
 * `isAllowed` is the choice of whoever started this process; a scenario cannot make it. Without one, commands run only
 * on stacks of our own.
 * @throws NotPossibleError `COMMANDS_NOT_ALLOWED`
 */
export function requireCommandsAllowed(scenario: Scenario, isAllowed: boolean | undefined): void {
  const { project } = scenario.stack;
  const [first] = [...commandsIn(scenario), ...imagesIn(scenario)];
  if (first === undefined || isAllowed === true || (isAllowed === undefined && !project)) return;
  const where = project ? `on the project ${project.name} only with` : 'only on a worker that was started with';
  throw new NotPossibleError(`${first} runs ${where} --allow-commands`, { code: 'COMMANDS_NOT_ALLOWED' });
}
