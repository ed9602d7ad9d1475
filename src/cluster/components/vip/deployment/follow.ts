import type { Files } from '../../../deployment/files.js';
import type { Listener, Mover } from '../../../deployment/hop.js';
import { keepalivedMover } from '../../keepalived/deployment/follow.js';
import { vipManagerMover } from '../../vip-manager/deployment/follow.js';

/** Returns the model of the program that moves the applications' virtual IP, also if the twin cannot run it. */
export function createMover(files: Files, listeners: readonly Listener[]): Mover | undefined {
  const { controllers, vipManager } = files.deployment.virtualIp;
  if (controllers[0]?.program === 'keepalived') return keepalivedMover(files, listeners);
  return vipManager.length > 0 ? vipManagerMover(files) : undefined;
}
