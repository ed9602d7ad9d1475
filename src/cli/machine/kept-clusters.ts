import { wallNow } from '../../core/clock.js';
import { ExitCode } from '../../core/errors.js';
import { connectEngine, type Engine } from '../../infra/docker/engine.js';
import { listKeptClusters, type KeptCluster } from '../../run/stack/kept-cluster.js';
import { chooseKeptStack } from '../../run/stack/kept-stack.js';
import { reachPorts } from '../../targets/stack/engine-tunnel.js';
import { roughly } from '../../verdict/report/format.js';
import { formatJson } from '../json-output.js';
import type { CommandResult } from '../scenarios/list.js';
import { describeAccess, findLeader, inspectAccess } from './stack-access.js';
import { describeRunningStack } from './up-text.js';
import { alignedLines, columns, paragraph } from '../../verdict/report/terminal/text.js';

/** `up --list`: the clusters that were left running. */
export async function listClustersCommand({ json }: { json: boolean }): Promise<CommandResult> {
  const engine = await connectEngine();
  const rows = await Promise.all((await listKeptClusters(engine)).map((kept) => summarize(engine, kept)));
  return { exitCode: ExitCode.pass, stdout: json ? formatJson(rows) : formatClusters(rows, wallNow().getTime()) };
}

/** `up --show`: what was printed when the cluster came up, with its leader of now. @throws as chooseKeptStack */
export async function showClusterCommand(
  name: string | undefined,
  { json }: { json: boolean },
): Promise<CommandResult> {
  const engine = await connectEngine();
  const all = await listKeptClusters(engine);
  const runId = chooseKeptStack(
    all.map(({ cluster }) => cluster.runId),
    name,
    'show',
  );
  const access = await inspectAccess(engine, all.find(({ cluster }) => cluster.runId === runId) as KeptCluster);
  const stdout = json ? formatJson(describeAccess(access)) : describeRunningStack(access, 'is running');
  return { exitCode: ExitCode.pass, stdout };
}

export interface ListedCluster extends Pick<KeptCluster, 'startedAt' | 'command'> {
  project: string;
  leader: string | null;
}

async function summarize(engine: Engine, { cluster, startedAt, command }: KeptCluster): Promise<ListedCluster> {
  const leader = await findLeader({ ...cluster, nodes: await reachPorts(engine, cluster) });
  return { project: cluster.composeProject, leader, startedAt, command };
}

export function formatClusters(clusters: readonly ListedCluster[], nowMs: number): string {
  const last = clusters.at(-1);
  if (!last) return 'No test cluster is running. `patroni-chaos up` starts one.\n';
  const rows = clusters.map(({ project, startedAt, leader, command }) => [
    project,
    roughly(nowMs - Date.parse(startedAt)),
    leader ?? 'none',
    command.replace(/^patroni-chaos /, ''),
  ]);
  const table = [['name', 'up for', 'leader', 'started by'], ...rows];
  const wide = alignedLines(table);
  // A long command goes below its row.
  const lines = wide.every((line) => columns(line) <= 80)
    ? wide
    : alignedLines(table.map((row) => row.slice(0, -1))).flatMap((line, index) =>
        index === 0 ? line : [line, ...paragraph(table[index]?.at(-1) ?? '', 80, 2)],
      );
  return [...lines, '', 'To see how to reach one:', `  patroni-chaos up --show ${last.project}`, ''].join('\n');
}
