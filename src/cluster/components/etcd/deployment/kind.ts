import type { ProgramKind } from '../../../deployment/program-kind.js';
import { collectEtcd } from './collect.js';
import { isEtcdFile } from './detect.js';
import { translateEtcd } from './translate.js';

export const ETCD_KIND: ProgramKind = {
  name: 'etcd',
  detect: isEtcdFile,
  collect: collectEtcd,
  translate: translateEtcd,
};
