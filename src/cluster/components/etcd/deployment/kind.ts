import type { ProgramKind } from '../../../deployment/program-kind.js';
import { isEtcdFile } from './detect.js';

export const ETCD_KIND: ProgramKind = {
  name: 'etcd',
  detect: isEtcdFile,
  // OLD PATH
  collect: () => Promise.resolve([]),
  translate: ({ etcd }) => etcd.twin,
};
