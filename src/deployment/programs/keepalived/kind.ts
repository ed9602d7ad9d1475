import type { ProgramKind } from '../../program-kind.js';
import { translateVirtualIp } from '../vip/translate.js';
import { isKeepalivedFile } from './detect.js';
import { collectKeepalived } from './parse.js';

export const KEEPALIVED_KIND: ProgramKind = {
  name: 'keepalived',
  detect: isKeepalivedFile,
  collect: collectKeepalived,
  translate: translateVirtualIp,
};
