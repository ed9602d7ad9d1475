import type { DcsInForce } from '../../../history/effective-config.js';
import { valueAt } from '../patroni/node-config.js';
import type { SettingOverrides, StackSettings } from '../settings.js';
import { namesBeside } from '../shared-hosts.js';
import type { Topology } from '../topology-schema.js';

/** Autopilot removes only a minority of the servers. */
const FEWEST_FOR_REMOVAL = 3;

/** As `dcsInForce`, for a stack with Consul. */
export function readInForce(
  settings: StackSettings,
  { services, twin }: Topology,
  users: SettingOverrides | undefined,
): DcsInForce {
  const { consulChecks: sessionCheck } = settings;
  const { consulRaftMultiplier: raftMultiplier } = users ?? settings;
  const servers = services.filter(({ role }) => role === 'consul').map(({ name }) => name);
  const asksServer = (name: string): boolean =>
    (!twin || valueAt(twin.layout, ['nodes', name, 'agentIsServer']) === true) &&
    namesBeside(services, name).some((one) => servers.includes(one));
  const agentIsServer = services.some(({ name, role }) => role === 'patroni' && asksServer(name));
  const cleansUp = (twin ? settings : users)?.consulCleanupDeadServers === true && servers.length >= FEWEST_FOR_REMOVAL;
  return {
    ...(sessionCheck !== '' && { sessionCheck }),
    ...(agentIsServer && { agentIsServer, ...(cleansUp && { removesServers: true }) }),
    ...(raftMultiplier === undefined ? { isUnread: true } : raftMultiplier > 1 && { raftMultiplier }),
  };
}
