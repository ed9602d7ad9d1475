import type { StackNode } from '../../cluster/components/cluster.js';
import { restOf } from '../../cluster/components/patroni/client.js';
import { readState, type MemberAccess } from '../../cluster/state/read.js';
import type { StateReading } from '../../cluster/state/reading.js';
import type { SeenTroubles } from '../../cluster/state/lasting-troubles.js';
import { WAL_PARTS } from '../../cluster/state/wal-troubles.js';
import { NO_PROGRESS } from '../../scenario/workload/session.js';
import type { ClusterState, MemberState } from '../../rules/cluster-state.js';
import { openerFor } from '../../commands/hatest/connect.js';
import type { HatestSettings } from '../../commands/hatest/hatest-settings.js';

/** A silent member must not hold up the forecast. */
const READING_MS = 3000;

/** Reads where the WAL of each member goes, in one short session with each. */
export function readWal(
  nodes: readonly StackNode[],
  settingsOf: (node: StackNode) => HatestSettings,
): Promise<StateReading> {
  const accessTo = (node: StackNode): MemberAccess => ({
    name: node.name,
    rest: restOf(node),
    connect: async () => {
      const open = openerFor({ ...settingsOf(node), readOnly: true });
      const session = await open(new AbortController().signal, NO_PROGRESS);
      return {
        query: async (text) => ({ rows: await session.query({ text, values: [] }) }),
        end: () => {
          session.drop();
          return Promise.resolve();
        },
      };
    },
  });
  return readState(nodes.map(accessTo), { parts: WAL_PARTS, timeoutMs: READING_MS });
}

/** Marks the replicas that have no stream. */
export function withStreams(cluster: ClusterState, { lasting, doubtful }: SeenTroubles): ClusterState {
  const marked = (member: MemberState): MemberState => {
    const isIn = (some: SeenTroubles['lasting']): boolean =>
      some.some((one) => one.kind === 'replica' && one.member === member.name);
    return isIn(lasting)
      ? { ...member, stream: 'lost' }
      : isIn(doubtful)
        ? { ...member, stream: 'interrupted' }
        : member;
  };
  return { ...cluster, members: cluster.members.map(marked) };
}

/** What a member that answers does not tell this role. */
export function notesOnUnread({ members, unread }: StateReading): string[] {
  const answering = members.filter(({ server }) => server).map(({ name }) => name);
  return unread.flatMap(({ part, member = '', reason }) =>
    answering.includes(member) ? `cannot see the WAL ${part} of ${member}: ${reason}` : [],
  );
}
