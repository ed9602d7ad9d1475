import type { Job } from '../../run/jobs/job.js';
import { splitDataChoices, withDataChoices, type DataChoices } from '../../scenario/file/data-files.js';
import { hasData } from '../../scenario/file/data.js';
import { scenarioFrom } from '../../scenario/file/load.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { pinSource } from '../../scenario/file/to-run.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { withConsumer } from '../../deployment/input/consumer-stack.js';
import type { Drill } from '../drills/define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { LOAD } from '../../deployment/input/bounds.js';
import { seconds } from '../drills/parts.js';
import { findFailoverWaitMs } from '../../rules/question/durations.js';
import { expectationsOf } from './expectations.js';
import type { Stack } from '../../deployment/input/input.js';
import { withoutAddress } from '../../deployment/input/without-address.js';
import { findWorstLeader } from '../../rules/question/worst-placement.js';
import { hasSharedHosts } from '../../scenario/file/worst-case.js';
import { listMachines } from '../../cluster/topology/layout.js';

export type { Standard };

/** What the command line adds to the twin. */
export interface Additions extends DataChoices {
  clients?: string | undefined;
  appUrl?: string | undefined;
}

export type Runnable = Pick<Job, 'scenario' | 'topology' | 'settings'>;

/** A drill as an ordinary scenario on a stack. @throws UsageError if the stack does not take it. */
export async function prepareDrill(
  drill: Drill,
  whole: Stack,
  standard: Standard,
  additions: Additions,
): Promise<Runnable> {
  const stack = standard.whyNoAddress === undefined ? whole : withoutAddress(whole, standard.whyNoAddress);
  const { name, title, load = LOAD, recoveryTimeout, placement } = drill;
  // On a user's cluster that would be one more switchover.
  const firstLeader = stack.project ? undefined : findWorstLeader(drill, stack, standard);
  const { clients, appUrl } = additions;
  const input: ScenarioInput = {
    name,
    title,
    tags: ['audit'],
    stack: { ...(firstLeader !== undefined && { firstLeader }), ...(stack.routes && { routes: stack.routes }) },
    load,
    isDrill: true,
    isWorstCase: true,
    failoverTimeout: seconds(findFailoverWaitMs(standard)),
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
  return { scenario, ...(await resolveStack(scenario.stack)) };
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
function stepsOn(stack: Stack, drill: Drill, { configuration: { nodes } }: Standard): Drill['steps'] {
  const { steps, situations, isBasic } = drill;
  const hosts = listMachines(stack.layout);
  const isOneHost = hosts.some((programs) => nodes.every((node) => programs.includes(node.name)));
  if (!hasSharedHosts(stack) || !situations.includes('host-lost') || (isOneHost && !isBasic)) return steps;
  return steps.map((step) => ('fault' in step ? { ...step, wholeHost: true } : step));
}
