import type Docker from 'dockerode';
import { nodeOf, type Cluster } from '../../../src/cluster/components/cluster.js';
import { connectEngine, type Engine } from '../../../src/infra/docker/engine.js';
import { execute } from '../../../src/infra/docker/exec.js';
import { ensureImages } from '../../../src/infra/images/images.js';
import { scenarioSchema, type ScenarioInput } from '../../../src/scenario/file/schema.js';
import { bringUp, removeStack } from '../../../src/targets/stack/stack.js';
import { resolveStack, type ResolvedStack } from '../../../src/cluster/topology/resolve-stack.js';

export type WrittenStack = NonNullable<ScenarioInput['stack']>;

export const HAPROXY = `defaults
  mode tcp
  timeout connect 3s
  timeout client 1h
  timeout server 1h
listen postgres_rw
  bind *:5000
  option httpchk GET /primary
  default-server inter 1000 rise 1 check port 8008
  server patroni1 patroni1:5432
  server patroni2 patroni2:5432
  server patroni3 patroni3:5432
`;

export function resolved(stack: WrittenStack): Promise<ResolvedStack> {
  const scenario = { name: 'twin', title: 'twin', stack, expect: { leader: 'any', writeOutage: 'any' } };
  return resolveStack(scenarioSchema.parse(scenario).stack);
}

interface RunningTwin {
  engine: Engine;
  docker: Docker;
  cluster: Cluster;
  signal: AbortSignal;
  /** The output of a script in a node. */
  shell: (node: string, script: string, user?: string) => Promise<string>;
}

/** Brings a stack up for the work, and removes it. */
export async function withTwin(stack: WrittenStack, work?: (twin: RunningTwin) => Promise<void>): Promise<void> {
  const engine = await connectEngine();
  const { docker } = engine;
  const { signal } = new AbortController();
  const images = await ensureImages(engine, { targets: ['tools'] });
  const { cluster } = await bringUp({ engine, images, ...(await resolved(stack)), keep: false, seed: 1, signal });
  const shell: RunningTwin['shell'] = async (node, script, user = 'postgres') =>
    (await execute(docker, nodeOf(cluster, node).ref.id, ['bash', '-c', script], { user })).trim();
  try {
    await work?.({ engine, docker, cluster, signal, shell });
  } finally {
    await removeStack(engine, cluster.runId);
  }
}
