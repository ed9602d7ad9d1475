import { CLUSTER_UPGRADE, clusterUpgradeProblems, clusterUpgradeTraits } from '../families.js';
import { defineFault } from '../define-fault.js';

export const majorUpgrade = defineFault({
  name: 'major-upgrade',
  description:
    'Upgrades all nodes to the PostgreSQL version that you name in stack.postgresqlUpgrade. The fault runs ' +
    'pg_upgrade on the leader, and then clones the replicas again.',
  ...CLUSTER_UPGRADE,
  traits: () => clusterUpgradeTraits(false),
  problems: clusterUpgradeProblems,
});
