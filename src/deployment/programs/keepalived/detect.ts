import { KEEPALIVED, hasForm } from '../../file-forms.js';
import type { Sample } from '../../program-kind.js';

export function isKeepalivedFile({ name, text }: Sample): boolean {
  return /^[ \t]*(@\S+\s+)?vrrp_instance\s/m.test(text) && hasForm(KEEPALIVED, name, text);
}
