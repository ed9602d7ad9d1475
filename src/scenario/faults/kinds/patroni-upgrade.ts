import { RESTART, restartContainer } from '../containers.js';
import { defineFault } from '../define-fault.js';
import type { FaultContext, Injection } from '../fault.js';
import { execute } from '../../../infra/remote/remote.js';

export const patroniUpgrade = defineFault({
  name: 'patroni-upgrade',
  description:
    'Installs the Patroni release that you name in stack.patroniUpgrade, and restarts Patroni, as a ' +
    'package upgrade does.',
  ...RESTART,
  targets: ['patroni'],
  breaks: 'operation',
  problems: (_step, { settings }) =>
    settings.packages?.patroniUpgrade === undefined
      ? [{ key: 'fault', message: 'expected stack.patroniUpgrade, the release to upgrade to, got none' }]
      : [],
  prepare: (nodes, { grace }, context) =>
    nodes.map((node) => upgradePatroni(restartContainer(node, grace, context), context)),
});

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
