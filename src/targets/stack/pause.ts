import { patroniNodes, type Cluster } from '../../cluster/components/cluster.js';
import { patchConfig } from '../../cluster/components/patroni/change-config.js';
import {
  isLeader,
  missingSynchronous,
  patroniStatus,
  restOf,
  wakePatroni,
} from '../../cluster/components/patroni/client.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';

/** Pauses a new cluster, once it has named its synchronous standbys. @throws EnvironmentError `WAIT_TIMEOUT` */
export async function pauseCluster(cluster: Pick<Cluster, 'nodes'>, signal: AbortSignal): Promise<void> {
  const members = patroniNodes(cluster);
  const limits = { timeoutMs: timeout('recovered'), intervalMs: 500, signal };
  const awaitAll = (what: string, isDone: (node: (typeof members)[number]) => Promise<boolean>): Promise<unknown> =>
    Promise.all(
      members.map((node) => {
        const look = async (): Promise<Seen<null>> => {
          if (await isDone(node)) return { done: true, value: null };
          await wakePatroni(node);
          return { done: false, saw: `${node.name} has not reached that state` };
        };
        return waitFor(look, { what, ...limits });
      }),
    );
  await awaitAll(
    'the synchronous standbys',
    async (node) => !isLeader(await patroniStatus(node)) || (await missingSynchronous(node, members.length - 1)) <= 0,
  );
  await patchConfig(members.map(restOf), { pause: true }, limits);
  await awaitAll('pause mode', async (node) => (await patroniStatus(node)).pause === true);
}
