import { patroniNodes, type StackNode } from '../../../cluster/components/cluster.js';
import { leadsUpgraded, upgradeOf, upgradeStep } from '../cluster-upgrade.js';
import type { FaultContext, Injection, Proof, Prepare } from '../fault.js';

export const prepareMajorUpgrade: Prepare<'major-upgrade'> = ([leader], _step, context) =>
  leader === undefined ? [] : upgradeAll(leader, context);

/**
 * The steps of Patroni's documentation (docs/existing_data.rst), with an injection for each node. All replicas stop
 * before the leader, so that none of them takes over.
 */
function upgradeAll(leader: StackNode, context: FaultContext): Injection[] {
  const replicas = patroniNodes(context.cluster).filter(({ name }) => name !== leader.name);
  const run = (node: StackNode, step: 'stop' | 'data' | 'clone') => upgradeStep(context, node, ['postgresql', step]);
  const upgradeLeader = async (): Promise<Proof> => {
    const stopping = context.clock.now();
    await Promise.all(replicas.map((node) => run(node, 'stop')));
    const atMs = context.clock.now();
    await run(leader, 'stop');
    const versions = await run(leader, 'data');
    await leadsUpgraded(leader, context.signal);
    const seconds = ((context.clock.now() - atMs) / 1000).toFixed(1);
    return { atMs: stopping, uncertaintyMs: 5, text: `${versions}, leads again ${seconds} s after its stop` };
  };
  let upgraded: Promise<Proof> | undefined;
  const once = () => (upgraded ??= upgradeLeader());
  return [
    upgradeOf(leader, once),
    ...replicas.map((node) =>
      upgradeOf(node, async () => {
        // An empty node that comes before the leader would make a cluster of its own.
        const { atMs } = await once();
        await run(node, 'clone');
        return { atMs, uncertaintyMs: 5, text: 'its data removed, to be cloned from the leader' };
      }),
    ),
  ];
}
