import type { Files } from '../../files.js';
import type { Listener, VipElection } from '../../hop.js';
import { modelKeepalived } from '../keepalived/follow.js';
import { modelVipManager } from '../vip-manager/follow.js';

/** Returns the model of the program that moves the applications' virtual IP, also if the twin cannot run it. */
export function createElection(files: Files, listeners: readonly Listener[]): VipElection | undefined {
  const { usesVrrp, vipManager } = files.deployment.virtualIp;
  if (usesVrrp) return modelKeepalived(files, listeners);
  return vipManager.length > 0 ? modelVipManager(files) : undefined;
}
