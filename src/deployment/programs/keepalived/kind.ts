import type { ProgramKind, Sample } from '../../program-kind.js';
import { translateVirtualIp } from '../vip/translate.js';
import { collectKeepalived } from './parse.js';
import { KEEPALIVED, hasForm } from '../../file-forms.js';

export const KEEPALIVED_KIND: ProgramKind = {
  name: 'keepalived',
  detect: isKeepalivedFile,
  collect: collectKeepalived,
  translate: translateVirtualIp,
};

function isKeepalivedFile({ name, text }: Sample): boolean {
  return /^[ \t]*(@\S+\s+)?vrrp_instance\s/m.test(text) && hasForm(KEEPALIVED, name, text);
}
