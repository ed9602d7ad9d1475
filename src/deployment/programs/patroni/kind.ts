import type { ProgramKind } from '../../program-kind.js';
import { collectPatroni } from './collect.js';
import { isPatroniFile } from './detect.js';
import { editPatroni } from './edit.js';

export const PATRONI_KIND: ProgramKind = {
  name: 'patroni',
  detect: isPatroniFile,
  collect: collectPatroni,
  edit: editPatroni,
  translate: ({ patroni }) => patroni.portable,
};
