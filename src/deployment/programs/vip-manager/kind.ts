import type { ProgramKind, Sample } from '../../program-kind.js';
import { collectVipManagers } from './parse.js';
import { UNIT, VARIABLES, YAML, hasAll, hasForm } from '../../file-forms.js';

const VIP_KEY = /^(trigger-(key|value)|dcs-(type|endpoints)|(hosting|manager)-type|endpoint_type|hosting_type)$/;
const VIP_VARIABLE = /^[ \t]*(export\s+)?VIP_(TRIGGER_\w+|KEY|DCS_\w+|ENDPOINTS?)=/m;
const UNIT_SETTING = /[\s"](--?(ip|interval|netmask|trigger-\w+|dcs-\w+)[= ]|VIP_\w+=)|=VIP_\w+=/;

export const VIP_MANAGER_KIND: ProgramKind = {
  name: 'vip-manager',
  detect: isVipManagerFile,
  collect: collectVipManagers,
  // `translateVirtualIp` prints it together with keepalived.
  translate: () => ({}),
};

function isVipManagerFile({ name, text, keys }: Sample): boolean {
  if (/^[ \t]*ExecStart\s*=.*\bvip-manager\s/m.test(text)) return UNIT_SETTING.test(text) && hasForm(UNIT, name, text);
  const hasKeys = keys.some((key) => VIP_KEY.test(key)) || hasAll(keys, 'ip', 'key', 'nodename');
  if (hasKeys && hasForm(YAML, name, text)) return true;
  return VIP_VARIABLE.test(text) && /\bVIP_IP=/.test(text) && hasForm(VARIABLES, name, text);
}
