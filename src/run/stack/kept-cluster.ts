import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from '../../cluster/components/cluster.js';
import type { Engine } from '../../infra/docker/engine.js';
import { withPublishedPorts } from '../../targets/stack/engine-tunnel.js';
import { listOwnStacks, locateKeptStack, restoreNodes, storeNodes, type KeptStack } from './kept-stack.js';

/** What `up --list` and `up --show` tell of a cluster that `up` or `--keep` has left running. It holds passwords. */
export interface KeptCluster {
  cluster: Cluster;
  /** ISO time. */
  startedAt: string;
  /** The command that started it, without its secrets. */
  command: string;
  /** A scenario that can attach to it; null: none is known. Absent unless `up` started it. */
  scenario?: string | null;
}

type Stored = Omit<KeptCluster, 'cluster'> & { cluster: Omit<Cluster, 'nodes'> & Pick<KeptStack, 'nodes'> };

export function rememberCluster(kept: KeptCluster): void {
  const cluster = withPublishedPorts(kept.cluster);
  const stored: Stored = { ...kept, cluster: { ...cluster, nodes: storeNodes(cluster.nodes) } };
  mkdirSync(locateKeptStack(cluster.runId), { recursive: true, mode: 0o700 });
  writeFileSync(locateRecord(cluster.runId), JSON.stringify(stored), { mode: 0o600 });
}

/** The clusters that were left running on this engine, in this scope; the oldest first. */
export async function listKeptClusters(engine: Pick<Engine, 'docker'>): Promise<KeptCluster[]> {
  const files = (await listOwnStacks(engine)).map(locateRecord).filter((file) => existsSync(file));
  return files
    .map((file) => JSON.parse(readFileSync(file, 'utf8')) as Stored)
    .map(({ cluster, ...kept }) => ({ ...kept, cluster: { ...cluster, nodes: restoreNodes(cluster.nodes) } }))
    .toSorted((a, b) => a.startedAt.localeCompare(b.startedAt));
}

function locateRecord(runId: string): string {
  return join(locateKeptStack(runId), 'cluster.json');
}
