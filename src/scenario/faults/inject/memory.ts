import type { StackNode } from '../../../cluster/components/cluster.js';
import { MB, parseSize } from '../../../core/size.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { limitContainer, limitTrial, noLimitYet, ownLimits, usageOf } from '../limits.js';
import { requireDocker } from '../../../infra/remote/docker.js';
import type { RunTrial } from '../trial.js';

const TRIED = 256 * MB;

export const prepareMemory: Prepare<'memory'> = async (nodes, { size }, context) => {
  const megabytes = Math.round((parseSize(size) ?? 0) / MB);
  const hostBytes = ((await requireDocker(context.docker, 'a memory limit').info()) as { MemTotal: number }).MemTotal;
  return Promise.all(
    nodes.map(async (node) => {
      const { Memory, MemorySwap, isOurs } = await ownLimits(node, context);
      if (!isOurs && Memory === 0) throw noLimitYet(node, 'mem_limit');
      const lift = Memory > 0 ? { Memory, MemorySwap } : { Memory: hostBytes, MemorySwap: 2 * hostBytes };
      return limitMemory(node, megabytes, lift, context);
    }),
  );
};

export const tryMemory: RunTrial = limitTrial(
  { Memory: TRIED, MemorySwap: TRIED },
  (now) => now.memory_stats?.limit === TRIED,
);

/**
 * Sets the memory limit of the control group, swap included. The kernel reclaims page cache down to it. It refuses a
 * limit below what it cannot reclaim, or its OOM killer steps in. A container without a limit gets one of the host's
 * whole memory afterwards, and as much swap: for a container that has a limit, the engine takes neither 0 nor −1.
 */
function limitMemory(
  node: StackNode,
  megabytes: number,
  lift: { Memory: number; MemorySwap: number },
  context: FaultContext,
): Injection {
  const bytes = megabytes * MB;
  const limits = { set: { Memory: bytes, MemorySwap: bytes }, lift };
  return limitContainer(node, limits, context, async (before) => {
    const { memory_stats: now } = await usageOf(node, context);
    if (now?.limit !== bytes) throw new Error(`the limit of ${node.name} is ${now?.limit ?? 'not known'}`);
    const inUse = formatMegabytes(now.usage);
    return `${inUse} of ${formatMegabytes(bytes)} in use, ${formatMegabytes(before.memory_stats?.usage)} before`;
  });
}

function formatMegabytes(bytes: number | undefined): string {
  return `${Math.round((bytes ?? 0) / MB)} MB`;
}
