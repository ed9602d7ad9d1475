import { UsageError } from '../../core/errors.js';
import { didYouMean } from '../../core/nearest.js';
import { isolateByDefault } from '../../scenario/file/commands.js';
import { scenarioFrom } from '../../scenario/file/load.js';
import { scenarioSchema, type Scenario } from '../../scenario/file/schema.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import type { Request } from '../request/request.js';
import type { ClusterOptions } from './cluster.js';
import { parseOptions, TEST_CLUSTER_OPTIONS } from './parse-options.js';
import { resolveChoices } from '../request/choices.js';
import { nameTargets } from '../../scenario/file/node-names.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { listNodeIssues } from '../../scenario/file/check.js';

const DEFAULT_EXPECT = { leader: 'any', writeOutage: 'any', lostWrites: { sync: 0, async: 'bounded' } } as const;
/** Light, to leave the machine to the application. */
const DEFAULT_LOAD = { writesPerSecond: 20, readsPerSecond: 10 };
/** On a slow machine, many sessions that give up and log in again keep the cluster from answering its health checks. */
const FEW_SESSIONS = { writers: 2, readers: 1 };

/** The scenario of a cluster, still without steps. @throws UsageError with all that is wrong with the options. */
export async function clusterScenario(options: ClusterOptions): Promise<{ scenario: Scenario; request: Request }> {
  const { name = 'application', title = 'A test of an application', load, expect, ...others } = options;
  if ('steps' in others || 'rounds' in others)
    throw new UsageError('a cluster has no steps or rounds: call its inject() or step(), or use runScenario()');
  const entries = Object.entries(others).filter(([, value]) => value !== undefined);
  const known = [...new Set([...TEST_CLUSTER_OPTIONS, ...Object.keys(scenarioSchema.shape)])];
  const unknown = Object.keys(others).find((key) => !known.includes(key));
  if (unknown !== undefined)
    throw new UsageError(`unknown option ${unknown}${didYouMean(unknown, known)}`, { code: 'SCENARIO_INVALID' });
  const request = parseOptions(Object.fromEntries(entries.filter(isRunOption)));
  const written = Object.fromEntries(entries.filter((entry) => !isRunOption(entry)));
  const input = {
    ...written,
    name,
    title,
    load: { ...DEFAULT_LOAD, ...(load ?? FEW_SESSIONS) },
    expect: DEFAULT_EXPECT,
  };
  // Until the steps are known, only the form of the expectations can be checked.
  const expecting = await scenarioFrom(
    { ...input, expect: { ...DEFAULT_EXPECT, ...expect } },
    { clients: request.stack.clients, hasRun: true },
  );
  const { attach, attachTo } = request.execution;
  // The files of `up` would take the place of a test's own stack, and the test would not notice.
  const inherits = attach && !describesStack(options.stack);
  const choices = await resolveChoices(request.stack, { log: options.log, attach: inherits, attachTo, isTest: true });
  // The test's code gets a URL, and node-postgres reads none with several hosts.
  const forTest = (attach === true || choices.routes === undefined) && { needsProxy: true };
  const scenario = await loadToRun(input, { ...choices, ...forTest, checksVersions: true });
  const testExpects = Object.entries(expect ?? {}).flatMap(([key, value]) => (acceptsAll(value) ? [] : key));
  if (request.stack.rtoMs !== undefined) testExpects.push('writeOutage');
  // Any of the steps to come may be a command.
  const stack = isolateByDefault(scenario.stack);
  const whole = { ...scenario, stack, expect: expecting.scenario.expect, testExpects };
  nameTargets(whole, true);
  const context = { topology: await topologyOf(stack), profile: await loadProfile(stack.profile) };
  const [unknownNode] = stack.nodeNames ? listNodeIssues(whole, context) : [];
  if (unknownNode)
    throw new UsageError(`${unknownNode.path.join('.')}: ${unknownNode.message}`, { code: 'SCENARIO_INVALID' });
  return { scenario: whole, request };
}

/** Whether a test's `stack` has more than the keys that are about its run. */
function describesStack(stack: ClusterOptions['stack']): boolean {
  return typeof stack === 'object' && Object.keys(stack).some((key) => key !== 'routes' && key !== 'firstLeader');
}

/** Such an expectation only lifts a default, so no doubt can turn it. */
function acceptsAll(expectation: unknown): boolean {
  return typeof expectation === 'string' && /^(any|>= *0)$/.test(expectation);
}

/** `stack` and `clients` are keys of a scenario too. As options of a run, they are texts. */
function isRunOption([key, value]: [string, unknown]): boolean {
  return TEST_CLUSTER_OPTIONS.includes(key) && (typeof value === 'string' || !(key in scenarioSchema.shape));
}
