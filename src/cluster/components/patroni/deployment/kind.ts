import type { ProgramKind } from '../../../deployment/program-kind.js';
import { collectPatroni } from './collect.js';
import { isPatroniFile } from './detect.js';

export const PATRONI_KIND: ProgramKind = {
  name: 'patroni',
  detect: isPatroniFile,
  collect: collectPatroni,
  translate: ({ patroni }) => patroni.twin,
};
