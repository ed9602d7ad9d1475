import { NotPossibleError, UsageError } from '../../core/errors.js';
import { kindOf } from '../steps/registry.js';
import type { Scenario } from './schema.js';
import { actionSteps } from './steps.js';
import { dataFilesOf } from './data.js';
import { APP, clientsOf } from '../clients/schema.js';
import { startsLocally } from '../clients/service/options.js';
import { listUsersVariables } from '../clients/service/variables.js';

/** Names the parts of a scenario that run its author's code. */
function commandsIn({ steps, stack }: Scenario): string[] {
  // On a project, pgbench's own scripts write to the user's tables too.
  const ofData = stack.project && stack.background ? ['the background load'] : dataFilesOf(stack);
  return actionSteps(steps)
    .filter(({ action }) => action.isCommand)
    .map(({ step, index }) => `step ${index + 1} (${kindOf(step).key})`)
    .concat(ofData);
}

/** Isolates a stack of ours on which the user's commands may run, unless it says `isolated: false`. */
export function isolateByDefault(stack: Scenario['stack']): Scenario['stack'] {
  return stack.project ? stack : { ...stack, isolated: stack.isolated ?? true };
}

/** Whether a step runs SQL or a command, or puts a command into a setting. */
export function hasCommandStep({ steps }: Pick<Scenario, 'steps'>): boolean {
  return actionSteps(steps).some(({ action }) => action.isCommand);
}

function imagesIn({ clients }: Scenario): string[] {
  return clientsOf(clients).flatMap(({ name, image }) => (image ? `the image of the client ${name}` : []));
}

function listQueries({ clients }: Scenario): string[] {
  return clientsOf(clients).flatMap(({ name, stored }) => (stored ? `the query of the service ${name}` : []));
}

/**
 * `isAllowed` is the choice of whoever started this process; a scenario cannot make it. Without one, commands run only
 * on stacks of our own.
 * @throws NotPossibleError `COMMANDS_NOT_ALLOWED`
 */
export function requireCommandsAllowed(scenario: Scenario, isAllowed: boolean | undefined): void {
  const { project } = scenario.stack;
  const [first] = [...commandsIn(scenario), ...imagesIn(scenario), ...listQueries(scenario)];
  if (first === undefined || isAllowed === true || (isAllowed === undefined && !project)) return;
  const where = project ? `on the project ${project.name} only with` : 'only on a worker that was started with';
  throw new NotPossibleError(`${first} runs ${where} --allow-commands`, { code: 'COMMANDS_NOT_ALLOWED' });
}

/** What whoever started this process allows of a service. A scenario cannot set it. */
export interface ServiceConsent {
  allowCommands?: boolean | undefined;
  /** The command that the user typed after `--app`. */
  app?: string | undefined;
  /** The scenario comes from a queue, or goes to one. */
  isQueued?: boolean | undefined;
}

/** Refuses a service that would use this machine without consent. @throws UsageError `COMMANDS_NOT_ALLOWED` */
export function requireServicesAllowed(
  { clients, stack, clientsOption, writtenIn }: Scenario,
  { allowCommands, app, isQueued }: ServiceConsent,
): void {
  const code = 'COMMANDS_NOT_ALLOWED';
  for (const service of clientsOf(clients).filter(({ url }) => url !== undefined)) {
    const { name, image, command } = service;
    const [variable] = listUsersVariables(service);
    if (isQueued && (image === undefined || variable !== undefined)) {
      const need = image === undefined ? 'runs outside a container' : `reads the variable ${variable}`;
      const hint = 'Leave out --workers, --swarm and --queue, or use an image that needs none of your variables.';
      throw new UsageError(`the service ${name} ${need}, which a worker never allows`, { code, hint });
    }
    if (!startsLocally(service) || allowCommands) continue;
    if (stack.project)
      throw new UsageError(`the service ${name} gets a login to ${stack.project.name} only with --allow-commands`, {
        code,
        hint: 'That is the login of the role in --via. The service can change the database with it.',
      });
    if (name === APP && command === app) continue;
    throw new UsageError(`the service ${name} starts a command on this machine, which needs --allow-commands`, {
      code,
      hint: `Read its \`command\` in ${clientsOption ?? writtenIn ?? 'your file'} before you allow it.`,
    });
  }
}

/** Refuses to give the superuser's login to a service, on a cluster for which no role is named. @throws UsageError `LOGIN` */
export function requireRoleForServices({ clients }: Scenario): void {
  const started = clientsOf(clients).find(({ url, command, image }) => url !== undefined && (command ?? image));
  if (!started) return;
  throw new UsageError(`expected a role for the service ${started.name}, which would get the superuser's login`, {
    code: 'LOGIN',
    hint: 'Name its role and database: --via postgresql://ROLE@HOST:PORT/DATABASE, with the password in PGPASSWORD or the password file.',
  });
}
