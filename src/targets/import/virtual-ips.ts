import { basename } from 'node:path';
import { KEEPALIVED_INCLUDE, parseKeepalived } from '../../cluster/components/keepalived/config-file.js';
import { parsePyYaml } from '../../cluster/components/patroni/pyyaml.js';
import { parseVipManager, vipVariable } from '../../cluster/components/vip-manager/config-file.js';
import type { VirtualIp } from '../../cluster/components/vip/virtual-ip.js';
import type { Change } from '../../cluster/topology/changes.js';
import { UsageError } from '../../core/errors.js';
import { readUserText } from '../../core/user-text.js';
import { parseEnvFile } from './env-file.js';
import type { Sources } from './import-stack.js';
import { readWithIncludes } from './includes.js';
import { fillIn, type Variables } from './placeholders.js';

const code = 'IMPORT_VIRTUAL_IP';

/** The virtual IPs of the files or the hosts. The twin has none, which `changes` then says. @throws UsageError */
export async function takeVirtualIps(
  { keepalived = [], vipManager = [], hosts }: Sources,
  variables: Variables,
  changes: Change[],
): Promise<VirtualIp[]> {
  const found = [...(hosts?.virtualIps ?? [])];
  for (const path of keepalived) found.push(...(await readKeepalived(path, variables, changes)));
  for (const path of vipManager) found.push(await readVipManager(path));
  for (const program of new Set(found.map((one) => one.program))) {
    const why = 'assumed: it moves at once; the twin has none, so no outage includes the time that it takes';
    changes.push({ at: 'not known', was: `the virtual IP of ${program}`, why });
  }
  return found;
}

async function readKeepalived(path: string, variables: Variables, changes: Change[]): Promise<VirtualIp[]> {
  const lines = await readWithIncludes(path, { what: 'a keepalived.conf', code, include: KEEPALIVED_INCLUDE });
  const unread = lines.filter(({ text }) => KEEPALIVED_INCLUDE.test(text));
  for (const { path: file, line } of unread)
    changes.push({ at: `${basename(file)}:${line}`, was: 'include', why: 'left out: no such file was found' });
  const found = parseKeepalived(lines.map((line) => ({ ...line, text: fillIn(line.text, variables) })));
  if (found.length > 0) return found;
  const expected = 'a keepalived.conf with a vrrp_instance that has a virtual_ipaddress';
  throw new UsageError(`${path}:${unread[0]?.path === path ? unread[0].line : 1}:1: expected ${expected}, got none`, {
    code,
    ...(unread[0] && { hint: 'Put copies of the files that it includes beside it.' }),
  });
}

/** Older packages have variables in /etc/default/vip-manager, in place of YAML. */
async function readVipManager(path: string): Promise<VirtualIp> {
  const text = await readUserText(path, "vip-manager's file");
  const entries = /^\s*(export\s+)?VIP_\w+=/m.test(text) ? parseEnvFile(text, path) : [];
  // This names the place of bad YAML.
  if (entries.length === 0) parsePyYaml(path, text);
  const found = parseVipManager({ path, text }, (key) => {
    const entry = entries.findLast(({ name }) => name === vipVariable(key));
    return entry && { value: entry.value, path, line: entry.line };
  });
  if (found) return found;
  throw new UsageError(`${path}:1:1: expected vip-manager's file with an address as ip, got none`, { code });
}
