import type { Configuration, Promises } from '../../verdict/rules/promises.js';
import { HOST_DRILLS, type Objectives } from '../../verdict/rules/rule.js';
import type { Job } from '../../run/jobs/job.js';
import { splitDataChoices, withDataChoices, type DataChoices } from '../../scenario/file/data-files.js';
import { hasData } from '../../scenario/file/data.js';
import { scenarioFrom } from '../../scenario/file/load.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { pinSource } from '../../scenario/file/to-run.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { downtimeMs, sparesPostgres, usesWatchdog } from '../../cluster/topology/twin/unit.js';
import { withConsumer } from './consumer-stack.js';
import { holdMs, LOAD, type Drill } from './drills.js';
import type { Stack } from './input.js';

/** What a drill is judged by. */
export interface Standard {
  configuration: Configuration;
  promises: Promises;
  objectives: Objectives;
}

/** What the command line adds to the twin. */
export interface Additions extends DataChoices {
  clients?: string | undefined;
}

export type Runnable = Pick<Job, 'scenario' | 'topology' | 'settings' | 'loopShare'>;

/** The longest outage that is no finding: the user's, or else what the settings explain. */
export function outageLimitMs({ objectives, configuration, promises }: Standard): number {
  return objectives.rtoMs ?? (configuration.failoverMs ?? Number.POSITIVE_INFINITY) + promises.spreadMs;
}

/** A drill as an ordinary scenario on a stack. @throws UsageError if the stack does not take it. */
export async function prepareDrill(
  drill: Drill,
  stack: Stack,
  standard: Standard,
  additions: Additions,
): Promise<Runnable> {
  const { name, title, loopShare } = drill;
  const { failoverMs = 0, patroni } = standard.configuration;
  // On a user's cluster that would be one more switchover.
  const firstLeader = stack.project ? undefined : firstLeaderOf(drill, stack, standard);
  const waitMs = Math.max(
    failoverMs + patroni.loopWaitMs + 10_000,
    holdMs(standard.configuration, standard.objectives),
  );
  const { clients } = additions;
  const input: ScenarioInput = {
    name,
    title,
    tags: ['audit'],
    stack: { ...(firstLeader !== undefined && { firstLeader }), ...(stack.routes && { routes: stack.routes }) },
    // Most drivers wait for an answer without a limit.
    load: name === 'silent-cut' ? { ...LOAD, statementTimeout: '10min' } : LOAD,
    failoverTimeout: `${Math.ceil(waitMs / 1000)}s`,
    // Its last step has waited for a whole cluster.
    ...(drill.kind === 'turns' && { recoveryTimeout: '15s' }),
    steps: stepsOn(stack, drill, standard),
    expect: expectationsOf(drill, standard, stack.project !== undefined || hasData(withDataChoices(stack, additions))),
  };
  const chosen = { ...splitDataChoices(additions)[0], clients };
  const { scenario } = await scenarioFrom(input, {
    ...chosen,
    userStack: stack.project
      ? stack
      : { ...(drill.consumer ? withConsumer(stack, drill.consumer) : stack), isolated: true },
  });
  await pinSource(scenario);
  return { scenario, loopShare, ...(await resolveStack(scenario.stack)) };
}

/** A host fails with all its programs. Where it has every node, one drill shows that, and the others hit one node. */
function stepsOn({ layout }: Stack, { name, steps }: Drill, { configuration: { nodes } }: Standard): Drill['steps'] {
  const hosts = layout?.sharedHosts ?? [];
  const isOneHost = hosts.some((programs) => nodes.every((node) => programs.includes(node.name)));
  if (hosts.length === 0 || !HOST_DRILLS.includes(name) || (isOneHost && name !== 'host-dies')) return steps;
  return steps.map((step) => ('fault' in step ? { ...step, wholeHost: true } : step));
}

/** The node whose failure does most harm. Undefined where they are all alike. */
function firstLeaderOf({ name, kind }: Drill, stack: Stack, { configuration, promises }: Standard): string | undefined {
  const candidates = configuration.nodes.filter(({ tags }) => !tags.nofailover).map((node) => node.name);
  const { nodes = {}, sharedHosts = [] } = stack.layout ?? {};
  const canLead = (node: string): boolean => {
    const watchdog = nodes[node]?.watchdog;
    return watchdog?.mode !== 'required' || usesWatchdog(watchdog) === true;
  };
  if (kind === 'turns') return candidates.find(canLead) ?? candidates[0];
  const weakness = (node: string): number => {
    const { watchdog, unit } = nodes[node] ?? {};
    const unfenced = [true, undefined, false].indexOf(watchdog && usesWatchdog(watchdog));
    if (name === 'patroni-frozen') return unfenced;
    if (name !== 'patroni-killed') return sharedHosts.find((programs) => programs.includes(node))?.length ?? 1;
    if (!unit) return 0;
    return sparesPostgres(unit) ? (1 + unfenced) * Math.min(downtimeMs(unit), configuration.patroni.ttlMs) : 1000;
  };
  const differ = (kind === 'failover' || name === 'patroni-killed') && new Set(candidates.map(weakness)).size > 1;
  const [weakest] = differ ? candidates.filter(canLead).toSorted((a, b) => weakness(b) - weakness(a)) : [];
  return promises.leaderWithoutSuccessor?.name ?? weakest ?? stack.firstLeader;
}

/** Whether the judge holds a drill's outage against its limit: only where the configuration promises an end. */
export function isOutageChecked({ isSurvived }: Drill, standard: Standard): boolean {
  return isSurvived && standard.promises.writesReachLeader !== false && Number.isFinite(outageLimitMs(standard));
}

/** The objectives as expectations, so that the judge's checks decide them. */
function expectationsOf(drill: Drill, standard: Standard, withData: boolean): ScenarioInput['expect'] {
  const { kind, isSurvived } = drill;
  if (kind === 'turns') return { leader: 'any', writeOutage: 'any', lostWrites: '>= 0', readsOnPrimary: '>= 0' };
  const { promises, objectives } = standard;
  return {
    leader: kind === 'short' ? 'stays' : 'any',
    writeOutage: isOutageChecked(drill, standard) ? `<= ${Math.ceil(outageLimitMs(standard))}ms` : 'any',
    lostWrites: objectives.rpoMs === 0 || promises.keepsWrites ? 0 : { sync: '>= 0', async: 'bounded' },
    readsOnPrimary: '>= 0',
    // A consumer can get a row that the cluster then loses, whatever keeps its slot.
    ...(drill.consumer && { subscriber: { ahead: '>= 0' } }),
    // `any` gives a node up after a minute, and a recovery with data can take longer.
    ...(kind === 'failover' && {
      rejoin: withData && promises.rejoins !== false && isSurvived ? { within: '10min' } : 'any',
    }),
  };
}
