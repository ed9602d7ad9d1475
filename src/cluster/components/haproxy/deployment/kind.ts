import type { ProgramKind } from '../../../deployment/program-kind.js';
import { isHaproxyFile } from './detect.js';

export const HAPROXY_KIND: ProgramKind = {
  name: 'haproxy',
  detect: isHaproxyFile,
  // OLD PATH
  collect: () => Promise.resolve([]),
  translate: ({ haproxy }) => haproxy.twin,
};
