import type { ProgramKind } from '../../program-kind.js';
import { collectHaproxy } from './collect.js';
import { isHaproxyFile } from './detect.js';
import { editHaproxy } from './edit.js';
import { translateHaproxy } from './translate.js';

export const HAPROXY_KIND: ProgramKind = {
  name: 'haproxy',
  detect: isHaproxyFile,
  collect: collectHaproxy,
  edit: editHaproxy,
  translate: ({ haproxy }, findings) => translateHaproxy(haproxy, findings),
};
