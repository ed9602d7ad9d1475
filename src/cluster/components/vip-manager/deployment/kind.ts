import type { ProgramKind } from '../../../deployment/program-kind.js';
import { isVipManagerFile } from './detect.js';

export const VIP_MANAGER_KIND: ProgramKind = {
  name: 'vip-manager',
  detect: isVipManagerFile,
  // OLD PATH
  collect: () => Promise.resolve([]),
  translate: () => ({}),
};
