import { statSync } from 'node:fs';
import { formatSetPair } from '../../cluster/components/patroni/further-settings.js';
import { settingLabel, type SettingOverrides } from '../../cluster/components/settings.js';
import { UsageError } from '../../core/errors.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { readStackInput } from '../../scenario/file/stack-file.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadToRun, type Choices } from '../../scenario/file/to-run.js';
import type { UserOptions } from '../../scenario/file/user-options.js';
import { applyConfiguration, isWhole } from './matrix-option.js';
import { parseSet } from './set-option.js';
import type { StackOptions } from './parts.js';
import type { ReadOptions } from '../../deployment/input/read-config.js';
import type { Provide } from '../../deployment/input/substitutes.js';
import { loadTopology } from '../../cluster/topology/topology.js';
import type { Input } from '../../deployment/input/input.js';
import { requireConfig } from './require-config.js';
import { hideInSet } from '../../scenario/file/mask.js';

interface ResolveOptions extends Pick<ReadOptions, 'check' | 'lookahead' | 'answersIn' | 'defer'> {
  log?: ((line: string) => void) | undefined;
  /** The run takes the stack of `up`, which always has one address for applications. */
  attach?: boolean | undefined;
  /** The name of that stack, where several run. */
  attachTo?: string | undefined;
  /** A test has no scenario of its own, so it takes the stack of the one that `up --for` named. */
  isTest?: boolean | undefined;
}

/**
 * Turns the options of a command or a program into what `loadToRun` takes: parses `--set`, and reads `--config`.
 * Choices that are resolved already stay as they are. A run that attaches gets the options of `up` too.
 * @throws UsageError for a bad setting or file, or for one thing that is chosen twice
 */
export async function resolveChoices(given: StackOptions & Choices, options: ResolveOptions = {}): Promise<Choices> {
  if (!options.attach) return resolveGiven(given, options);
  const { inheritOptions } = await import('./kept-options.js');
  const { options: all, upFor } = await inheritOptions(given, options.attachTo, options.log);
  const choices = { ...(await resolveGiven(all, options)), needsProxy: true };
  if (!options.isTest || upFor === undefined) return choices;
  return { ...choices, userStack: (await loadToRun(await findScenario(upFor), choices)).stack };
}

async function resolveGiven(
  { config, set = [], rtoMs, rpoMs, clientTimeoutMs, ...given }: StackOptions & Choices,
  options: ResolveOptions,
): Promise<Choices> {
  const { dimensions, further } = parseSet(set);
  const whole = dimensions.filter(isWhole);
  const twice = whole.find(({ name }) => Reflect.get(given, name) !== undefined);
  if (twice) refuseBoth(`--${twice.name}`, `--set ${twice.name}=…`);
  const choices = applyConfiguration(
    given,
    Object.fromEntries(whole.map(({ name, values }) => [name, values[0]])),
    '--set',
  );
  if (config && choices.stack !== undefined) refuseBoth('--config', '--stack');
  const paths = config ?? (choices.stack === undefined ? [] : [choices.stack]);
  if (paths.length > 0 && whole.some(({ name }) => name === 'topology')) refuseBoth('--config', '--set topology=…');
  // Otherwise the message would point into the scenario's file.
  if (choices.topology !== undefined) await loadTopology(choices.topology);
  const own = paths.length > 0 && !choices.userStack ? await readStack(paths, choices, options) : undefined;
  const settings = dimensions.filter((one) => !isWhole(one));
  const recorded = dimensions
    .filter((one) => !isWhole(one) || one.name === 'topology')
    .map(({ name, labels }) => `${settingLabel(name)}=${labels.join()}`)
    .concat(further.map(formatSetPair).map(hideInSet));
  const userOptions: UserOptions = {
    ...choices.userOptions,
    ...(own?.isImported && { config: [...paths], ...(choices.profile !== undefined && { profile: choices.profile }) }),
    ...(own?.isImported &&
      (choices.suite ?? choices.versions ?? choices.patroniSource) === undefined && { hasReleasesOfFiles: true }),
    ...(recorded.length > 0 && { set: recorded }),
    ...(rtoMs !== undefined && { rtoMs }),
    ...(rpoMs !== undefined && { rpoMs }),
    ...(clientTimeoutMs !== undefined && { clientTimeoutMs }),
  };
  return {
    ...choices,
    consultRules:
      own || !choices.consultRules ? (scenario) => consultRules(scenario, own, userOptions) : choices.consultRules,
    ...((own ?? !choices.fitFailure) && askListOfFailures(own, userOptions)),
    ...((own ?? !choices.recordConfiguration) && {
      recordConfiguration: async (scenario: Scenario) =>
        (await import('../../rules/question/record-configuration.js')).recordConfiguration(scenario, own),
    }),
    ...(own && { stack: own.stack.file, userStack: own.stack }),
    ...(settings.length > 0 && {
      settings: Object.fromEntries(settings.map(({ name, values }) => [name, values[0]])) as SettingOverrides,
    }),
    ...(further.length > 0 && { furtherSettings: further }),
    ...(Object.keys(userOptions).length > 0 && { userOptions }),
  };
}

/** Both are called only with the user's stack, so the rules are loaded only then. */
function askListOfFailures(own: Input | undefined, limits: UserOptions): Pick<Choices, 'fitFailure' | 'listLeftOut'> {
  const load = () => import('../../rules/question/select-failures.js');
  return {
    fitFailure: async (scenario, stack) => {
      const standard = await (await load()).readStandard({ ...own, stack }, limits);
      await (await import('../../rules/question/fit-failure.js')).fitFailure(scenario, stack, standard);
    },
    listLeftOut: async (stack) => (await load()).listLeftOut({ ...own, stack }),
  };
}

/** The rules say nothing about our own test cluster, so they are loaded only for the user's. */
async function consultRules(scenario: Scenario, own: Input | undefined, userOptions: UserOptions): Promise<void> {
  const { stack, filesSay } = scenario;
  // The file of an earlier run has their word already, with the lines of files that are not read again.
  const isAskedAnew = filesSay !== undefined && Object.keys(userOptions).length > 0;
  if (!own && !stack.project && !isAskedAnew) return;
  const { applyRules } = await import('../../rules/question/apply-rules.js');
  await applyRules(scenario, own);
}

/** A single file is first tried as a stack file, which takes none of the readers of a cluster's files. */
async function readStack(
  paths: readonly string[],
  chosen: Choices,
  { log = () => undefined, check, lookahead, answersIn, defer }: ResolveOptions,
): Promise<Input & { isImported: boolean }> {
  requireConfig(paths);
  const [path = ''] = paths;
  let asStackFile: UsageError | undefined;
  if (paths.length === 1 && !statSync(path).isDirectory()) {
    try {
      return { ...(await readStackInput(path)), isImported: false };
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      asStackFile = error;
    }
  }
  const { readConfig } = await import('../../deployment/input/read-config.js');
  const { provideReleases } = await import('../../deployment/input/provide-releases.js');
  const provide: Provide = (packages) => provideReleases(packages, log);
  const options = { chosen, provide, log, check, lookahead, answersIn, defer };
  return { ...(await readConfig(paths, options, asStackFile)), isImported: true };
}

function refuseBoth(one: string, other: string): never {
  throw new UsageError(`expected either ${one} or ${other}, got both`, { code: 'OPTIONS_INVALID' });
}
