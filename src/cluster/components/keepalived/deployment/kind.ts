import type { ProgramKind } from '../../../deployment/program-kind.js';
import { isKeepalivedFile } from './detect.js';

export const KEEPALIVED_KIND: ProgramKind = {
  name: 'keepalived',
  detect: isKeepalivedFile,
  // OLD PATH
  collect: () => Promise.resolve([]),
  translate: ({ virtualIp }) => virtualIp.twin,
};
