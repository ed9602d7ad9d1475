import type Docker from 'dockerode';
import { nodeOf, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { isLeader, isStreaming, type PatroniStatus } from '../../cluster/components/patroni/client.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { ChaosError, EnvironmentError, ExitCode } from '../../core/errors.js';
import { sleep } from '../../core/wait.js';
import { lastLogLines } from '../../infra/docker/container-log.js';
import {
  describeNoCluster,
  describeProblems,
  hasFormed,
  type ClusterProblem,
  type NoCluster,
} from '../../history/no-cluster.js';
import { layoutSchema, type Layout } from '../../cluster/topology/layout.js';
import { explainLog, withoutRewindChecks } from '../../cluster/topology/twin/log-causes.js';
import { containerIdOf } from '../../infra/remote/docker.js';
import { LOOK_EVERY_MS, proxyChecks } from './no-route.js';
import { wayChecks } from './no-way.js';
import type { DcsLooks } from './no-dcs.js';
import type { Refusals } from './refusals.js';
import { findKey } from '../../core/node-names.js';

/** The user's configuration forms no cluster that clients can use: exit 1, or 2 if that is not certain. */
export class NoClusterError extends ChaosError {
  constructor(
    readonly noCluster: NoCluster,
    isCertain = true,
  ) {
    super(`${describeNoCluster(hasFormed(noCluster), isCertain)}: ${describeProblems(noCluster.problems)}`, {
      code: 'NO_CLUSTER',
      exitCode: isCertain ? ExitCode.violated : ExitCode.inconclusive,
    });
  }
}

/** Returns the failure of a run, which may claim no more than the run's verdict. */
export function weighNoCluster(failure: ChaosError | null, verdict: string): ChaosError | null {
  if (!(failure instanceof NoClusterError) || verdict !== 'inconclusive') return failure;
  return new NoClusterError(failure.noCluster, false);
}

export interface Member {
  node: StackNode;
  /** Its last answer; null when it does not answer. */
  status: PatroniStatus | null;
}

interface Looks {
  seen: () => readonly Member[];
  refusals: Refusals;
  dcs: DcsLooks;
  settings: StackSettings;
}

/** Patroni logs a failed login with a long traceback. */
const LOG_LINES = 300;

/**
 * Resolves when a twin that is coming up shows that it never will. Slowness is no such evidence.
 * @throws the reason of the signal, which ends the watch.
 */
export async function awaitNoCluster(
  docker: Docker,
  cluster: Omit<Cluster, 'versions'>,
  { seen, refusals, dcs, settings }: Looks,
  signal: AbortSignal,
): Promise<NoClusterError> {
  const { layout: written, founders = [] } = cluster.topology.twin ?? {};
  const layout = layoutSchema.parse(written);
  const founding = founders.map((name) => nodeOf(cluster, name));
  const routes = [...proxyChecks(docker, cluster, settings), ...wayChecks(docker, cluster)];
  for (;;) {
    await sleep(LOOK_EVERY_MS, signal);
    const members = seen();
    const statuses = members.map(({ status }) => status);
    const primaries = members.flatMap(({ node, status }) => (status && isLeader(status) ? [node.name] : []));
    const refused = await refusals.look(primaries.length > 0).catch((error: unknown) => {
      if (error instanceof EnvironmentError && error.code === 'IMAGE_INCOMPLETE') throw error;
      return [];
    });
    if (refused.length > 0) return noClusterOf(primaries, refused, refusals);
    const unready = members.filter(
      ({ node, status }) => !status || !(isLeader(status) || isStreaming(node.name, status, ...statuses)),
    );
    const ofDcs = await dcs.look(unready.map(({ node }) => node)).catch(() => []);
    if (ofDcs.length > 0) return noClusterOf(primaries, ofDcs, refusals);
    const inLogs = unready.map(async ({ node }) => {
      const leader = founding.find((one) => clusterOf(layout, one) === clusterOf(layout, node));
      const lines = await lastLogLines(docker, containerIdOf(node), LOG_LINES);
      if (leader === undefined) return withoutFounder(layout, node, lines);
      return explainLog(leader.name === node.name ? lines : withoutRewindChecks(lines, leader.ip), {
        layout,
        node,
        leader,
      });
    });
    // A founder is a primary before it takes the leader key, and fails HAProxy's check until then.
    const hasKey = statuses.some((status) => status && isLeader(status) && !status.cluster_unlocked);
    const only = hasKey && primaries.length === 1 ? primaries[0] : undefined;
    const looks = await Promise.allSettled([...inLogs, ...routes.map((check) => check(only, unready.length === 0))]);
    const problems = [
      ...furtherPrimaries(
        layout,
        primaries.map((name) => nodeOf(cluster, name)),
      ),
      ...namesakes(layout, members),
      ...looks.flatMap((look) => (look.status === 'fulfilled' && look.value ? [look.value] : [])),
    ];
    // Two primaries are the graver result, so a founder that can still lead is waited for.
    const isSettled = founders.every((name) => primaries.includes(name) || problems.some(({ node }) => node === name));
    if (problems.length > 0 && (founders.length < 2 || isSettled)) return noClusterOf(primaries, problems, refusals);
  }
}

export function noClusterOf(primaries: string[], problems: ClusterProblem[], { ignored }: Refusals): NoClusterError {
  return new NoClusterError({ primaries, problems, ...(ignored.length > 0 && { ignoredLines: ignored }) });
}

function clusterOf({ nodes }: Layout, node: StackNode): number {
  return nodes[findKey(node)]?.cluster ?? 1;
}

/** Those of the smaller clusters. */
function furtherPrimaries(layout: Layout, primaries: readonly StackNode[]): ClusterProblem[] {
  const size = (node: StackNode): number =>
    Object.values(layout.nodes).filter(({ cluster = 1 }) => cluster === clusterOf(layout, node)).length;
  const [first, ...others] = primaries.toSorted((a, b) => size(b) - size(a));
  if (!first) return [];
  return others
    .filter((node) => clusterOf(layout, node) !== clusterOf(layout, first))
    .map((node) => ({
      node: node.name,
      text: `${node.name} has formed a cluster of its own, and is a primary beside ${first.name}`,
      setting: `nodes.${findKey(node)}.cluster`,
    }));
}

/** Patroni refuses a name that is in use, but not if both nodes start at once. */
function namesakes({ nodes }: Layout, members: readonly Member[]): ClusterProblem[] {
  const running = members.flatMap(({ node, status }) => (status ? [node] : []));
  return running.flatMap((node) => {
    const other = running.find((one) => one !== node && findKey(one) === nodes[findKey(node)]?.name);
    if (!other) return [];
    const text = `${node.name} and ${other.name} run under one name`;
    return [{ node: node.name, text, setting: `nodes.${findKey(node)}.name` }];
  });
}

function withoutFounder({ nodes }: Layout, node: StackNode, lines: readonly string[]): ClusterProblem | undefined {
  const logLine = lines.findLast((line) => line.includes('waiting for leader to bootstrap'));
  if (logLine === undefined) return undefined;
  const isSplit = Object.values(nodes).some(({ cluster = 1 }) => cluster !== 1);
  const text = `no node of the cluster of ${node.name} can become the leader`;
  return { node: node.name, text, logLine, ...(isSplit && { setting: `nodes.${findKey(node)}.cluster` }) };
}
