import { patroniNodes, type StackNode } from '../../../cluster/components/cluster.js';
import { patroniStatus } from '../../../cluster/components/patroni/client.js';
import { timeout } from '../../../core/timeouts.js';
import { waitFor, type Seen } from '../../../core/wait.js';
import { runHelper } from '../../../infra/docker/helper-container.js';
import { switchOn } from '../../../infra/docker/switched-off.js';
import type { FaultContext, Proof, Prepare } from '../fault.js';
import { dcsAmong, headOf, openDcs, setRole, siteOperation } from '../site-role.js';
import { containerOf, requireDocker } from '../../../infra/remote/docker.js';

const DATA_DIRECTORY = '/var/lib/postgresql/data';

export const prepareDemoteSite: Prepare<'demote-site'> = async (nodes, { rebuild }, context) => {
  const members = patroniNodes({ nodes });
  const states = await Promise.all(members.map(({ ref }) => context.remoteOf(ref).state()));
  if (states.every(({ is }) => is === 'down'))
    return siteOperation(dcsAmong(nodes)[0], () => demoteStopped(nodes, rebuild, context));
  return siteOperation(await headOf(nodes, context), async () => {
    if (rebuild) throw new Error('a site that runs cannot be rebuilt');
    const proof = await setRole(nodes, 'standby', context);
    const limits = { timeoutMs: timeout('gracefulStop'), signal: context.signal };
    const leader = await waitFor(() => standbyLeader(members), { what: 'a standby leader', ...limits });
    return { ...proof, text: `${proof.text}; ${leader} is its standby leader` };
  });
};

async function standbyLeader(members: readonly StackNode[]): Promise<Seen<string>> {
  const seen = await Promise.all(members.map((node) => patroniStatus(node).catch(() => null)));
  const leader = members[seen.findIndex((status) => status?.role === 'standby_leader')];
  if (leader) return { done: true, value: leader.name };
  return { done: false, saw: seen.map((status) => status?.role ?? 'silent').join(', ') };
}

async function demoteStopped(nodes: readonly StackNode[], rebuild: boolean, context: FaultContext): Promise<Proof> {
  const { remoteOf, cluster } = context;
  // In the order of their addresses, which they would otherwise swap.
  for (const node of dcsAmong(nodes).sort((a, b) => a.ip.localeCompare(b.ip, 'en', { numeric: true })))
    if ((await remoteOf(node.ref).state()).is === 'down') await switchOn(containerOf(context, node).container);
  const proof = await setRole(nodes, 'standby', context);
  if (!rebuild) return proof;
  for (const node of patroniNodes({ nodes })) {
    const { docker, containerId } = containerOf(context, node);
    const helper = { image: requireDocker(cluster.toolsImage), runId: cluster.runId, containerId, volumes: true };
    await runHelper(docker, { ...helper, script: `rm -rf ${DATA_DIRECTORY}` });
  }
  // While `initialize` exists, empty nodes wait for a leader of their own cluster (patroni/ha.py, bootstrap).
  const dcs = await openDcs(nodes, context);
  for (const { key } of dcs.keys) if (key !== 'config') await dcs.write(key, null);
  return { ...proof, text: `${proof.text}; its data and its other keys are removed` };
}
