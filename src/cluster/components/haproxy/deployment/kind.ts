import { collectHaproxy } from './collect.js';
import type { ProgramKind } from '../../../deployment/program-kind.js';
import { isHaproxyFile } from './detect.js';

export const HAPROXY_KIND: ProgramKind = {
  name: 'haproxy',
  detect: isHaproxyFile,
  collect: collectHaproxy,
  translate: ({ haproxy }) => haproxy.twin,
};
