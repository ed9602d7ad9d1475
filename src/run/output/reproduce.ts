import { formatPackages, packagesOfRun, type PackagesOfRun } from '../../core/packages.js';
import { shellQuoted } from '../../core/shell.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { detectAttach, formatServiceOptions } from '../../scenario/clients/service/options.js';
import { dataOptionsOf } from '../../scenario/file/data.js';
import { isTimerFix, type FixAdvice } from '../../scenario/file/files-say.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { scenarioArgument } from '../../scenario/file/argument.js';
import { formatUserOptions, type UserOptions } from '../../scenario/file/user-options.js';
import { maskScenario } from '../../scenario/file/mask.js';

/** The fields of a run that a command to repeat it needs. */
type Repeatable = Pick<RunResult, 'scenario' | 'profile' | 'seed' | 'needsAttach'> & Choices;

/** What the command line may have chosen in the place of the scenario. `chosenRoutes`: its `--routes`, as written. */
interface Choices extends PackagesOfRun {
  replication?: string | undefined;
  chosenRoutes?: string | undefined;
  clientsOption?: string | undefined;
  serviceOptions?: string | undefined;
  stackFile?: string | undefined;
  userOptions?: UserOptions | undefined;
  dataOptions?: string | undefined;
  /** Those for a compose project that is not ours, which decides all else. */
  projectOptions?: string | undefined;
}

/**
 * Commands to suggest after a run of the scenario in `file`, for the working directory. `reproduce` repeats the run.
 * `next` measures how much the outage of a passed run varies, since one run is one sample; null if it had no outage.
 * `retry` follows a fix of the user's files, or an answer about them.
 */
export async function commandsOf(
  result: RunResult & Choices,
  file: string,
): Promise<{ reproduce: string; next: string | null; retry?: string }> {
  const { verdict, timings, causes = [], questions, isApplicationTest } = result;
  const which = await scenarioArgument(file, result.scenario);
  const varies = verdict === 'pass' && timings.writeOutageMs && !result.needsAttach;
  const fixes = causes.flatMap(({ mistake, fixes: own = [] }) =>
    own.filter((fix) => mistake ?? fix.set ?? isTimerFix(fix)),
  );
  // A warning without a fix has neither a cost nor values to try.
  const hasTrial = fixes.some(({ cost, set }) => (cost ?? set) !== undefined);
  const canRetry = !isApplicationTest && (questions !== undefined || hasTrial);
  return {
    ...(canRetry && { retry: formatRetry(which, result, fixes) }),
    reproduce: commandOf(which, result),
    next: varies ? `patroni-chaos campaign ${which}${formatChoices(result)} --runs 20` : null,
  };
}

/** The command that repeats a run of the scenario in `file`. */
export async function reproduceCommand(run: Repeatable, file: string): Promise<string> {
  return commandOf(await scenarioArgument(file, run.scenario), run);
}

/** The command of a run with these fixes, as far as `--set` can make them. `which` is the scenario as an argument. */
export function formatRetry(
  which: string,
  run: Omit<Repeatable, 'scenario' | 'seed'>,
  fixes: readonly FixAdvice[],
): string {
  const { userOptions = {} } = run;
  const given = [...(userOptions.set ?? []), ...fixes.flatMap(({ set = [] }) => set)];
  const byName = new Map(given.map((one) => [one.split('=')[0], one]));
  const ofFiles = userOptions.hasReleasesOfFiles && { suite: undefined, suites: undefined, origins: undefined };
  const rtoMs = fixes.find((fix) => fix.rtoMs !== undefined)?.rtoMs ?? userOptions.rtoMs;
  const choices = formatChoices({ ...run, ...ofFiles, userOptions: { ...userOptions, rtoMs, set: undefined } });
  const set = byName.size > 0 ? ` --set ${shellQuoted([...byName.values()].join())}` : '';
  return `patroni-chaos run ${which}${choices}${run.needsAttach ? ' --attach' : ''}${set}`;
}

/** What the command line has chosen for a scenario that has not run yet, without its secrets. */
export function listChoices(original: Scenario): Omit<Repeatable, 'scenario' | 'seed'> {
  const scenario = maskScenario(original);
  const { profile, replication, file: stackFile, project } = scenario.stack;
  return {
    profile,
    replication,
    stackFile,
    userOptions: scenario.userOptions,
    clientsOption: scenario.clientsOption,
    ...formatServiceOptions(scenario),
    ...detectAttach(scenario),
    projectOptions: project?.options,
    ...dataOptionsOf(scenario.stack),
    ...packagesOfRun(scenario.stack),
  };
}

function commandOf(which: string, run: Repeatable): string {
  return `patroni-chaos run ${which}${formatChoices(run)}${run.needsAttach ? ' --attach' : ''} --seed ${run.seed}`;
}

/** The options for what the command line may choose in the place of the scenario. */
export function formatChoices(run: Choices & { profile: string | undefined }): string {
  const { profile, replication, chosenRoutes, stackFile, projectOptions } = run;
  const own = formatUserOptions(run.userOptions);
  // A cluster's files bring their profile.
  const isImported = run.userOptions?.config !== undefined;
  const stack = stackFile === undefined || isImported ? '' : ` --stack ${shellQuoted(stackFile)}`;
  const mode = replication === undefined ? '' : ` --replication ${replication}`;
  const routes = chosenRoutes === undefined ? '' : ` --routes ${chosenRoutes}`;
  const data = run.dataOptions === undefined ? '' : ` ${run.dataOptions}`;
  const listed = run.clientsOption === undefined ? '' : ` --clients ${shellQuoted(run.clientsOption)}`;
  const clients = run.serviceOptions === undefined ? listed : `${listed} ${run.serviceOptions}`;
  if (projectOptions !== undefined) return ` ${projectOptions}${own}${data}${routes}${clients}`;
  const timers = profile === undefined || isImported ? '' : ` --profile ${profile}`;
  return `${stack}${own}${timers}${mode}${formatPackages(run)}${data}${routes}${clients}`;
}
