import type { Container } from 'dockerode';
import { NotPossibleError } from '../../core/errors.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { statusOf } from '../../infra/docker/engine-errors.js';
import { withContainer } from '../../infra/docker/helper-container.js';
import { newRunOwner, RUN_LABEL, runLabelOf } from '../../infra/docker/labels.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { containerOf } from '../../infra/remote/docker.js';
import type { FaultContext, Injection } from './fault.js';
import { timed } from './timing.js';
import type { RunTrial } from './trial.js';
import type { ContainerLimits } from './undo/lift-limits.js';

/** CPU and memory usage of a container as the engine reports it (GET /containers/(id)/stats). */
export interface Usage {
  cpu_stats?: { throttling_data?: { periods?: number; throttled_periods?: number } };
  memory_stats?: { usage?: number; limit?: number };
}

/**
 * Sets limits on the control group of the container. `prove` gets the usage before, and throws if there is no effect.
 */
export function limitContainer(
  node: StackNode,
  { set, lift }: { set: ContainerLimits; lift: ContainerLimits },
  context: FaultContext,
  prove: (before: Usage) => Promise<string>,
): Injection {
  const { container } = containerOf(context, node);
  // As the engine shows them, which may round or ignore a part of what was set.
  const inForce = async (): Promise<string> => JSON.stringify(await ownLimits(node, context), Object.keys(set));
  let injected = '';
  return {
    node,
    undo: { undo: 'lift-limits', ref: node.ref, node: node.name, update: lift },
    lapse: async () => ((await inForce()) === injected ? null : 'its limit was changed'),
    inject: async () => {
      const before = await usageOf(node, context);
      const { atMs, uncertaintyMs } = await timed(context.clock, () => container.update(set));
      injected = await inForce();
      return { atMs, uncertaintyMs, text: await prove(before) };
    },
  };
}

/** The limits that a container has from its owner; 0: none. `isOurs`: it is of a stack that the harness made. */
export async function ownLimits(node: StackNode, context: Pick<FaultContext, 'docker'>) {
  const { HostConfig, Config } = await containerOf(context, node).container.inspect();
  const { Memory = 0, MemorySwap = 0, NanoCpus = 0, CpuPeriod = 0, CpuQuota = 0 } = HostConfig;
  return { Memory, MemorySwap, NanoCpus, CpuPeriod, CpuQuota, isOurs: RUN_LABEL in Config.Labels };
}

/**
 * The engine cannot set "no limit" again: it would show one that limits nothing. The containers of a user's project are
 * left as they were found.
 */
export function noLimitYet({ name }: StackNode, setting: string): NotPossibleError {
  return new NotPossibleError(`${name} has no \`${setting}\` limit, and Docker cannot remove one once it is set`, {
    hint: `Set \`${setting}\` for its service in the compose file, for example to all that the host has.`,
  });
}

/** Without `one-shot` the engine waits for a second sample. */
export async function usageOf(node: StackNode, context: Pick<FaultContext, 'docker'>): Promise<Usage> {
  return await containerOf(context, node).container.stats({ stream: false, 'one-shot': true });
}

/** Wakes often, since the scheduler counts only the periods in which a container has run. */
const RESTLESS = ['perl', '-e', 'select(undef, undef, undef, 0.02) for 1 .. 3000'];
const SHOWN_WITHIN_MS = 3000;

/**
 * Sets limits on a container of its own, and looks for them in its usage, as the fault does. What an engine says of its
 * kernel is not enough: a rootless one has only the controllers that were delegated to its user.
 */
export function limitTrial(limits: ContainerLimits, isShown: (usage: Usage) => boolean): RunTrial {
  const refused = (what: string, cause: unknown): Error =>
    new NotPossibleError(`the engine ${what}; it may lack that cgroup controller`, { cause });
  const setAndLook = async (container: Container): Promise<void> => {
    await container.update(limits).catch((cause: unknown) => {
      throw statusOf(cause) >= 400 ? refused('refuses the limit', cause) : cause;
    });
    const look = async (): Promise<Seen<null>> =>
      isShown(await container.stats({ stream: false, 'one-shot': true }))
        ? { done: true, value: null }
        : { done: false, saw: 'no limit' };
    await waitFor(look, { what: 'the limit', timeoutMs: SHOWN_WITHIN_MS, intervalMs: 200 }).catch((cause: unknown) => {
      throw refused('does not show the limit in force', cause);
    });
  };
  return ({ docker }, image) =>
    withContainer(docker, { image, runId: runLabelOf(newRunOwner(false)) }, RESTLESS, setAndLook);
}
