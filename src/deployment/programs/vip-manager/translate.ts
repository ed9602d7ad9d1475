import type { Instance } from '../../deployment.js';
import type { Hosts } from '../../hosts.js';
import type { Findings } from '../../../cluster/source/section.js';
import type { Program } from '../../../cluster/topology/programs/program.js';
import { note, printProgram, SECRET_NAME, STAND_INS } from '../vip/context.js';
import {
  formatEntry,
  settingOf,
  type Entry,
  type VipManagerConfig,
} from '../../../cluster/components/vip-manager/config-file.js';

const PLAIN_VALUE = /^(-?\d{1,6}(\.\d+)?(ms|s)?|true|false|basic|etcd\d?|consul|patroni|zookeeper)$/i;
/** The deployment has stand-ins for these already. */
const RESOLVED = /^(ip|trigger-(key|value)|dcs-endpoints)$/;

/** Prints the twin's settings as YAML, also where the user has variables or flags. */
export function translateVipManager(
  { host, config }: Instance<VipManagerConfig>,
  hosts: Hosts,
  findings: Findings,
): Program {
  const { entries, version, start } = config;
  const lines = entries.map((entry) => {
    const name = /^[a-z][a-z_-]{0,39}$/.test(entry.name) ? entry.name : `unknown${hosts.numberOf('word', entry.name)}`;
    return { ...entry, text: formatEntry({ name, value: maskValue(entry, hosts, findings) }) };
  });
  note(findings, start, { was: 'vip-manager', ...STAND_INS });
  return { ...printProgram({ program: 'vip-manager', host: host.value }, lines, hosts), ...(version && { version }) };
}

function maskValue(entry: Entry, hosts: Hosts, findings: Findings): string {
  const { name, value } = entry;
  const setting = settingOf(name) ?? '';
  if (value === '' || RESOLVED.test(setting)) return value;
  if (setting === 'manager-type' || name === 'hosting-type') {
    const why = "changed: the twin's vip-manager adds the address itself, and asks no provider";
    if (value !== 'basic') note(findings, entry, { was: name, why, kind: 'changed' });
    return 'basic';
  }
  if (setting === 'interface') return value === 'lo' ? value : 'eth0';
  if (setting === 'etcd-user') return 'user';
  if (setting.endsWith('-file')) return setting.slice('etcd-'.length);
  if (SECRET_NAME.test(name)) return `secret${hosts.numberOf('secret', value)}`;
  return PLAIN_VALUE.test(value) ? value : `word${hosts.numberOf('word', value)}`;
}
