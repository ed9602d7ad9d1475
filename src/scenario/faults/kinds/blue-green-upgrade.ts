import { CLUSTER_UPGRADE, clusterUpgradeProblems, clusterUpgradeTraits } from '../families.js';
import { defineFault } from '../define-fault.js';

export const blueGreenUpgrade = defineFault({
  name: 'blue-green-upgrade',
  description:
    'Turns a replica into a new cluster, which runs the PostgreSQL version that you name in ' +
    'stack.postgresqlUpgrade. The new cluster catches up by logical replication, and the clients are ' +
    'switched to it. The other nodes are then cloned from the new cluster.',
  ...CLUSTER_UPGRADE,
  traits: () => clusterUpgradeTraits(true),
  problems: (step, situation) => [
    ...clusterUpgradeProblems(step, situation),
    ...(situation.settings.passThrough?.postgresql['wal_level'] === 'logical'
      ? []
      : [{ key: 'fault', message: 'expected stack.postgresql: { wal_level: logical }, got none' }]),
  ],
});
