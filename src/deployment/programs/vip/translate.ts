import type { Deployment } from '../../deployment.js';
import type { TwinPart } from '../../program-kind.js';
import type { Findings } from '../../../cluster/source/section.js';
import { noteDifferences } from '../keepalived/differences.js';
import { deriveSettings } from '../keepalived/timing.js';
import { translateKeepalived } from '../keepalived/translate.js';
import { translateVipManager } from '../vip-manager/translate.js';

/** Returns the twin's keepalived and vip-manager together, since the first of them decides the route of the load. */
export function translateVirtualIp({ virtualIp, clientPath }: Deployment, findings: Findings): TwinPart {
  const { keepalived, vipManager, controllers, hosts } = virtualIp;
  if (!hosts || !controllers[0]) return {};
  noteDifferences(keepalived, hosts, findings);
  const routers = keepalived.map((one) => translateKeepalived(one, hosts));
  const managers = (controllers.length > routers.length ? vipManager : []).map((one) =>
    translateVipManager(one, hosts, findings),
  );
  // The route of a PgBouncer at the address that leads elsewhere takes no settings of the address.
  const takesSettings = !(clientPath.upstream && clientPath.first === clientPath.atAddress);
  if (virtualIp.usesVrrp)
    return { programs: [...routers, ...managers], settings: takesSettings ? deriveSettings(keepalived) : {} };
  const vipManagerInterval = Math.max(1, Math.ceil(vipManager[0]?.config.intervalMs ?? 1));
  return { programs: [...managers, ...routers], settings: takesSettings ? { vipManagerInterval } : {} };
}
