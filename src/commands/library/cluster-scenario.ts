import { UsageError } from '../../core/errors.js';
import { scenarioFrom } from '../../scenario/file/load.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { loadStackFile } from '../../scenario/file/stack-file.js';
import type { ClusterOptions } from './cluster.js';
import type { RunScenarioOptions } from './run-scenario.js';

const DEFAULT_EXPECT = { leader: 'any', writeOutage: 'any', lostWrites: { sync: 0, async: 'bounded' } } as const;
/** Light, to leave the machine to the application. */
const DEFAULT_LOAD = { writesPerSecond: 20, readsPerSecond: 10 };

/** All other keys belong to the scenario, which refuses those that it does not know. */
const OF_RUN: Record<keyof RunScenarioOptions, true> = {
  out: true,
  seed: true,
  profile: true,
  replication: true,
  suite: true,
  versions: true,
  patroniSource: true,
  keep: true,
  signal: true,
  onEvent: true,
  log: true,
  install: true,
  clients: true,
};

/** The scenario of a cluster, still without steps. @throws UsageError with all that is wrong with the options. */
export async function clusterScenario(options: ClusterOptions): Promise<Scenario> {
  const { name = 'application', title = 'A test of an application', stack, data, load, expect, ...others } = options;
  if ('steps' in others || 'rounds' in others)
    throw new UsageError('a cluster has no steps or rounds: call its inject() or step(), or use runScenario()');
  const clients = typeof options.clients === 'string' ? options.clients : undefined;
  const input = {
    ...Object.fromEntries(Object.entries(others).filter(([key]) => !Object.hasOwn(OF_RUN, key))),
    name,
    title,
    ...(typeof stack === 'string' ? {} : { stack }),
    ...(typeof options.clients === 'string' ? {} : { clients: options.clients }),
    load: { ...DEFAULT_LOAD, ...load },
    expect: { ...DEFAULT_EXPECT, ...expect },
  };
  const { profile, replication, suite, versions, patroniSource } = options;
  const userStack = typeof stack === 'string' ? await loadStackFile(stack) : undefined;
  const chosen = {
    data,
    clients,
    profile,
    replication,
    suite,
    versions,
    patroniSource,
    userStack,
    checksVersions: true,
  };
  // Until the steps are known, only the form of the expectations can be checked.
  const expecting = await scenarioFrom(input, { ...chosen, hasRun: true });
  const { scenario } = await scenarioFrom({ ...input, expect: DEFAULT_EXPECT }, chosen);
  return { ...scenario, expect: expecting.scenario.expect };
}
