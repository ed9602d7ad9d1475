import type { ProgramKind } from '../../program-kind.js';
import { isVipManagerFile } from './detect.js';
import { collectVipManagers } from './parse.js';

export const VIP_MANAGER_KIND: ProgramKind = {
  name: 'vip-manager',
  detect: isVipManagerFile,
  collect: collectVipManagers,
  // `translateVirtualIp` prints it together with keepalived.
  translate: () => ({}),
};
