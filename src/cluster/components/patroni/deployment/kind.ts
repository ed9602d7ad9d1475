import type { ProgramKind } from '../../../deployment/program-kind.js';
import { isPatroniFile } from './detect.js';

export const PATRONI_KIND: ProgramKind = {
  name: 'patroni',
  detect: isPatroniFile,
  // OLD PATH
  collect: () => Promise.resolve([]),
  translate: ({ patroni }) => patroni.twin,
};
