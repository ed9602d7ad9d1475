import { nodeOf } from '../../cluster/components/cluster.js';
import { parseSize } from '../../core/size.js';
import { formatDuration, formatBytes } from '../../core/units.js';
import { execute } from '../../infra/docker/exec.js';
import { loadData, primaryOf, scaleOf, type LoadContext } from '../../run/data/load-data.js';
import { targetsOf } from '../../run/load/targets.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import { withStack, type BenchStack } from './bench-stack.js';

export async function loadContextOf({ engine: { docker }, cluster }: BenchStack): Promise<LoadContext> {
  const { signal } = new AbortController();
  const settings = await loadProfile('fast');
  return { docker, cluster, direct: targetsOf(cluster).direct, settings, used: false, signal, onProgress: () => {} };
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

/** Our loading against `pgbench -i` within the leader. Each gets a new stack, since recycled WAL files are quicker. */
export async function compareLoading(size: string): Promise<string> {
  const oursMs = await withStack(async (stack) => {
    const context = await loadContextOf(stack);
    return timed(() => loadData({ data: [size] }, context));
  });
  const plainMs = await withStack(async (stack) => {
    const containerId = containerIdOf(nodeOf(stack.cluster, await primaryOf(await loadContextOf(stack))));
    const command = ['pgbench', '-i', '-q', '-s', String(scaleOf(parseSize(size) ?? 0)), 'app'];
    return timed(() => execute(stack.engine.docker, containerId, command, { user: 'postgres' }));
  });
  return (
    `${size}, replayed and checkpointed on three nodes: ${formatDuration(oursMs)}; pgbench -i alone: ` +
    `${formatDuration(plainMs)}; ratio ${(oursMs / plainMs).toFixed(2)}`
  );
}

/** The most memory that this process has while it loads each size or file. The smallest topology saves disk. */
export function measureLoadingMemory(sources: readonly string[]): Promise<string> {
  const measure = async (stack: BenchStack): Promise<string> => {
    const context = await loadContextOf(stack);
    const lines: string[] = [];
    for (const source of sources) {
      let most = 0;
      const timer = setInterval(() => (most = Math.max(most, process.memoryUsage.rss())), 100);
      const ms = await timed(() => loadData({ data: [source] }, context)).finally(() => clearInterval(timer));
      lines.push(`${source}: at most ${formatBytes(most)} resident during ${formatDuration(ms)}`);
    }
    return lines.join('\n');
  };
  return withStack(measure, {}, 'minimal');
}
