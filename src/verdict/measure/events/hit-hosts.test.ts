import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../../history/events.js';
import { judge } from '../../judge/judge.js';
import { askWorstCase, timeOutage } from '../../judge/testing/timed-outage.js';
import { describeDeadHosts } from '../../report/hit-hosts.js';

const NODES = [1, 2, 3].flatMap((n) =>
  ['patroni', 'etcd'].map((role) => ({ name: `${role}${n}`, role, ip: '', host: `host${n}` })),
);

/** A dead leader on a cluster with etcd beside each node. These members of etcd die too, and the first led it. */
function killLeader(...members: string[]): HistoryEvent[] {
  return timeOutage()
    .events()
    .flatMap((event): HistoryEvent[] => {
      if (event.kind === 'run-start') return [{ ...event, nodes: NODES }];
      if (event.kind !== 'fault') return [event];
      const along = members.map((node, index) => ({ ...event, node, injection: 2 + index, leadsDcs: index === 0 }));
      return [event, ...(along as HistoryEvent[])];
    });
}

it.each([
  [[], 'patroni1, but not etcd1 on its host.'],
  [['etcd1'], "One host, with the DCS's leader: patroni1 and etcd1."],
  [['etcd3', 'etcd1'], "patroni1 and etcd1; etcd3, but not patroni3 on its host. That included the DCS's leader."],
])('names each host on which something died, with %j', (members, text) => {
  expect(describeDeadHosts(judge(askWorstCase(60_000), killLeader(...members)).hitHosts)).toBe(text);
});

it.each([
  ['spared a program of the host', [], undefined, true],
  ["met etcd's leader on the host", ['etcd1'], undefined, false],
  ['was arranged as the worst case', [], true, false],
] as const)('says whether an RTO has met the worst place, if the run %s', (_what, members, isWorstCase, isSaid) => {
  const { notTested = [] } = judge(askWorstCase(60_000, {}, { isWorstCase }), killLeader(...members));
  expect(notTested.some(({ text }) => text.includes('etcd1'))).toBe(isSaid);
});
