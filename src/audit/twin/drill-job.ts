import type { Job } from '../../run/jobs/job.js';
import { splitDataChoices, withDataChoices, type DataChoices } from '../../scenario/file/data-files.js';
import { hasData } from '../../scenario/file/data.js';
import { scenarioFrom } from '../../scenario/file/load.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { pinSource } from '../../scenario/file/to-run.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { usesWatchdog } from '../../cluster/topology/twin/unit.js';
import { withConsumer } from '../../deployment/input/consumer-stack.js';
import type { Drill } from '../drills/define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { LOAD } from '../../deployment/input/bounds.js';
import { holdMs, seconds } from '../drills/parts.js';
import { expectationsOf } from './expectations.js';
import type { Stack } from '../../deployment/input/input.js';
import { withoutAddress } from '../../deployment/input/without-address.js';

export type { Standard };

/** What the command line adds to the twin. */
export interface Additions extends DataChoices {
  clients?: string | undefined;
  appUrl?: string | undefined;
}

export type Runnable = Pick<Job, 'scenario' | 'topology' | 'settings' | 'loopShare'>;

/** A drill as an ordinary scenario on a stack. @throws UsageError if the stack does not take it. */
export async function prepareDrill(
  drill: Drill,
  whole: Stack,
  standard: Standard,
  additions: Additions,
): Promise<Runnable> {
  const stack = standard.whyNoAddress === undefined ? whole : withoutAddress(whole, standard.whyNoAddress);
  const { name, title, loopShare, load = LOAD, recoveryTimeout, placement } = drill;
  const { failoverMs = 0, patroni } = standard.configuration;
  // On a user's cluster that would be one more switchover.
  const firstLeader = stack.project ? undefined : firstLeaderOf(drill, stack, standard);
  const waitMs = Math.max(
    failoverMs + patroni.loopWaitMs + 10_000,
    holdMs(standard.configuration, standard.objectives),
  );
  const { clients, appUrl } = additions;
  const input: ScenarioInput = {
    name,
    title,
    tags: ['audit'],
    stack: { ...(firstLeader !== undefined && { firstLeader }), ...(stack.routes && { routes: stack.routes }) },
    load,
    failoverTimeout: seconds(waitMs),
    ...(recoveryTimeout !== undefined && { recoveryTimeout }),
    ...(placement && { placement }),
    steps: stepsOn(stack, drill, standard),
    expect: expectationsOn(drill, stack, standard, additions),
  };
  const chosen = { ...splitDataChoices(additions)[0], clients, appUrl };
  const { scenario } = await scenarioFrom(input, {
    ...chosen,
    userStack: stack.project
      ? stack
      : { ...(drill.consumer ? withConsumer(stack, drill.consumer) : stack), isolated: true },
  });
  await pinSource(scenario);
  return { scenario, loopShare, ...(await resolveStack(scenario.stack)) };
}

export function expectationsOn(
  drill: Drill,
  stack: Stack,
  standard: Standard,
  additions: Additions,
): ScenarioInput['expect'] {
  return expectationsOf(
    drill,
    standard,
    stack,
    stack.project !== undefined || hasData(withDataChoices(stack, additions)),
  );
}

/** A host fails with all its programs. Where it has every node, one drill shows that, and the others hit one node. */
function stepsOn(
  { layout, programs: own }: Stack,
  drill: Drill,
  { configuration: { nodes } }: Standard,
): Drill['steps'] {
  const { steps, situations, isBasic } = drill;
  const hosts = layout?.sharedHosts ?? [];
  const isOneHost = hosts.some((programs) => nodes.every((node) => programs.includes(node.name)));
  if ((hosts.length === 0 && !own?.length) || !situations.includes('host-lost') || (isOneHost && !isBasic))
    return steps;
  return steps.map((step) => ('fault' in step ? { ...step, wholeHost: true } : step));
}

/** The node whose failure does most harm. Undefined where they are all alike. */
function firstLeaderOf({ situations, weakness }: Drill, stack: Stack, standard: Standard): string | undefined {
  const candidates = standard.configuration.nodes.filter(({ tags }) => !tags.nofailover).map((node) => node.name);
  const canLead = (node: string): boolean => {
    const watchdog = stack.layout?.nodes[node]?.watchdog;
    return watchdog?.mode !== 'required' || usesWatchdog(watchdog) === true;
  };
  if (situations.includes('each-node-leads')) return candidates.find(canLead) ?? candidates[0];
  const weaknessOf = (node: string): number => weakness?.(node, stack, standard) ?? 0;
  const differ = new Set(candidates.map(weaknessOf)).size > 1;
  const [weakest] = differ ? candidates.filter(canLead).toSorted((a, b) => weaknessOf(b) - weaknessOf(a)) : [];
  return standard.promises.leaderWithoutSuccessor?.name ?? weakest ?? stack.firstLeader;
}
