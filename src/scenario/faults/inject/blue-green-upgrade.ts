import { patroniNodes, type StackNode } from '../../../cluster/components/cluster.js';
import { leadsUpgraded, upgradeOf, upgradeStep } from '../cluster-upgrade.js';
import type { FaultContext, Injection, Proof, Prepare } from '../fault.js';

export const prepareBlueGreenUpgrade: Prepare<'blue-green-upgrade'> = async ([leader], _step, context) => {
  const [chosen] = await context.resolve('any-replica');
  return leader === undefined || chosen === undefined ? [] : replaceCluster(leader, chosen, context);
};

/** An injection for each node. It is in force from when the writes are stopped: until then clients notice nothing. */
function replaceCluster(leader: StackNode, chosen: StackNode, context: FaultContext): Injection[] {
  const { clock, cluster, signal } = context;
  const old = patroniNodes(cluster).filter(({ name }) => name !== chosen.name);
  const [others, address] = [old.filter(({ name }) => name !== leader.name), leader.ip];
  const since = (ms: number) => ((clock.now() - ms) / 1000).toFixed(1);
  const stop = (node: StackNode) => upgradeStep(context, node, ['postgresql', 'stop']);
  const replace = async (): Promise<Proof> => {
    const beganMs = clock.now();
    const versions = await upgradeStep(context, chosen, ['new-cluster', 'follow', address]);
    // Before the leader, so that none of them takes over when it stops.
    await Promise.all(others.map(stop));
    const prepared = `ready after ${since(beganMs)} s`;
    const atMs = clock.now();
    await upgradeStep(context, chosen, ['new-cluster', 'catch-up', address]);
    const caughtUp = `all rows there ${since(atMs)} s after the writes were stopped`;
    await stop(leader);
    await upgradeStep(context, chosen, ['new-cluster', 'lead']);
    await leadsUpgraded(chosen, signal);
    const text = `${versions}, ${prepared}; ${caughtUp}, leads after ${since(atMs)} s`;
    return { atMs, uncertaintyMs: 5, text };
  };
  let replaced: Promise<Proof> | undefined;
  const once = () => (replaced ??= replace());
  return patroniNodes(cluster).map((node) =>
    node.name === chosen.name
      ? upgradeOf(node, once)
      : upgradeOf(node, async () => {
          const { atMs } = await once();
          await upgradeStep(context, node, ['postgresql', 'clone']);
          return { atMs, uncertaintyMs: 5, text: `its data removed, to be cloned from ${chosen.name}` };
        }),
  );
}
