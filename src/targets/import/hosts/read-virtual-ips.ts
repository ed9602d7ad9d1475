import { readKeepalived } from '../../../cluster/components/keepalived/config-file.js';
import { hostIdsIn, statementsOf } from '../../../cluster/components/keepalived/statements.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import { readVipManager } from '../../../cluster/components/vip-manager/config-file.js';
import type { Host } from '../../inspect/connect.js';
import type { HostProgram } from '../../inspect/survey.js';
import { optionOf, readKeepalivedLines, readVipManagerEntries } from '../../inspect/virtual-ips.js';
import { LONGEST_SCRIPT, scriptsOf, type KeepalivedSource, type VipManagerSource } from '../../../cluster/components/vip/deployment/sources.js';
import { ask, Unread } from './host-files.js';
import type { Patroni } from './read-node.js';

/** The file of a keepalived, and the texts of its scripts. @throws Unread */
export async function readKeepalivedOf(host: Host, program: HostProgram): Promise<KeepalivedSource> {
  const lines = (await readKeepalivedLines(host.remote, program)).map((one) => withHost(host, one));
  const id =
    hostIdsIn(lines).length === 0
      ? undefined
      : (optionOf(program, '-i', '--config-id') ?? (await ask(host, ['uname', '-n'])).trim().split('.')[0]);
  const statements = statementsOf(lines, id);
  if (readKeepalived(statements).instances.length === 0) throw unread(host, program);
  const scripts = await scriptsOf(statements, (path) =>
    ask(host, ['sh', '-c', `[ ! -f "$1" ] || head -c ${LONGEST_SCRIPT + 1} -- "$1" || :`, 'sh', path]),
  );
  return { path: lines[0]?.path ?? host.name, id, statements, scripts, onHost: addressesOf(host) };
}

/** The settings of a vip-manager, but for one that follows the leader of `strangers`. @throws Unread */
export async function readVipManagerOf(
  host: Host,
  program: HostProgram,
  strangers: readonly Patroni[],
): Promise<VipManagerSource[]> {
  const entries = (await readVipManagerEntries(host.remote, program)).map((one) => withHost(host, one));
  const { ip, key } = readVipManager(entries);
  if (!ip) throw unread(host, program);
  if (strangers.some(({ values }) => key?.value.split('/').includes(scalarText(values['scope'])))) return [];
  return [{ path: ip.path, entries, onHost: addressesOf(host) }];
}

function withHost<T extends { path: string }>({ name }: Host, one: T): T {
  return { ...one, path: `${name}:${one.path}` };
}

function addressesOf({ name, addresses }: Host): Pick<Host, 'name' | 'addresses'> {
  return { name, addresses };
}

function unread(host: Host, { name }: HostProgram): Unread {
  return new Unread(`no address was found for the ${name} on ${host.name}`);
}
