import type { PublishedPort, StackNode } from '../../../cluster/components/cluster.js';
import { quotaOf } from '../../../cluster/components/dcs-quota.js';
import { messageOf } from '../../../core/errors.js';
import { timeout } from '../../../core/timeouts.js';
import { waitFor, type Seen } from '../../../core/wait.js';
import { defineUndo, nothingLeft } from './define-undo.js';

export interface FreeQuota {
  undo: 'free-quota';
  members: (Omit<StackNode, 'ports'> & { ports: [string, PublishedPort][] })[];
}

/** Takes etcd below its quota. It waits for every member: one that was left out would raise the alarm again. */
export const freeQuota = defineUndo<FreeQuota>({
  name: 'free-quota',
  order: 'any-time',
  undo: async ({ remoteOf }, { ref, members }) => {
    if ((await remoteOf(ref).state()).isGone) return 'the cluster is gone';
    const nodes = members.map((member) => ({ ...member, ports: new Map(member.ports) }));
    const quota = quotaOf(nodes[0]?.role);
    if (!quota) throw new Error('expected the members of a DCS with a quota');
    const look = (): Promise<Seen<string>> =>
      quota.free(nodes).then(
        () => ({ done: true, value: 'compacted, defragmented and disarmed: every member takes writes' }),
        (error: unknown) => ({ done: false, saw: messageOf(error) }),
      );
    const what = 'every member of etcd to be up and below its quota';
    return waitFor(look, { what, timeoutMs: timeout('faultHealed') - 1000, intervalMs: 500 });
  },
  leftover: nothingLeft,
});
