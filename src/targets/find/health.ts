import { isLeader, isStreaming, patroniStatus } from '../../cluster/components/patroni/client.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import type { StackNode } from '../../cluster/components/cluster.js';

/** What the cluster lacks to be whole; null: nothing. */
export async function lackOf(
  members: readonly { node: StackNode }[],
  silent: readonly string[],
): Promise<string | null> {
  if (silent.length > 0) return `no answer of Patroni in ${silent.join(', ')}`;
  const seen = await Promise.all(members.map(async ({ node }) => ({ node, status: await patroniStatus(node) })));
  const leader = seen.find(({ status }) => isLeader(status));
  const well = seen.filter(({ node, status }) => isLeader(status) || isStreaming(node.name, status, leader?.status));
  if (leader && well.length === seen.length) return null;
  return seen
    .map(({ node, status }) => `${node.name} ${status.role}/${status.replication_state ?? status.state}`)
    .join(', ');
}

/** What it is if no member answers; any other error is thrown on. */
export function unlessSilent(error: unknown): string {
  if (error instanceof AggregateError) return `no Patroni answers: ${messageOf(error.errors[0])}`;
  throw error;
}

export function unhealthy(scope: string, lacks: string): EnvironmentError {
  return new EnvironmentError(`expected ${scope} to have one leader and all replicas streaming, got ${lacks}`, {
    code: 'CLUSTER_UNHEALTHY',
    hint: 'A run begins with a healthy cluster: see `patronictl list` there.',
  });
}
