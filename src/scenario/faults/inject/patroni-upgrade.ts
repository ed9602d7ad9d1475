import { restartContainer } from '../containers.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { execute } from '../../../infra/remote/remote.js';

export const preparePatroniUpgrade: Prepare<'patroni-upgrade'> = (nodes, { grace }, context) =>
  nodes.map((node) => upgradePatroni(restartContainer(node, grace, context), context));

/** Installs the other Patroni while the old one runs, then restarts the container. The heal leaves it there. */
function upgradePatroni(restart: Injection, { remoteOf }: FaultContext): Injection {
  return {
    ...restart,
    inject: async () => {
      const output = await execute(remoteOf(restart.node.ref), ['/opt/upgrade/patroni']);
      const proof = await restart.inject();
      return { ...proof, text: `Patroni ${output.trim()}, ${proof.text}` };
    },
  };
}
