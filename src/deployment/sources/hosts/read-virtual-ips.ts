import { LONGEST_SCRIPT, parseKeepalived } from '../../programs/keepalived/parse.js';
import { findOption, hostIdsIn, statementsOf } from '../../../cluster/components/keepalived/statements.js';
import { scalarText } from '../../../cluster/components/patroni/values.js';
import { readVipManager } from '../../../cluster/components/vip-manager/config-file.js';
import { openDeployedFiles } from '../../../cluster/source/file-system.js';
import type { Launch, SourceFile, SourceHost } from '../../../cluster/source/source.js';
import type { FileLine } from '../../../core/user-text.js';
import type { Host } from '../../../targets/inspect/connect.js';
import type { HostProgram } from '../../../targets/inspect/survey.js';
import { readKeepalivedLines, readVipManagerEntries } from '../../../targets/inspect/virtual-ips.js';
import { ask, Unread } from '../../../targets/inspect/host-files.js';
import type { Patroni } from '../../../targets/inspect/patroni.js';

/** Prints the kernel's settings as `net/…:value`, and `name:id` for each of the named users that exists. */
const SHOW_HOST = `cd /proc/sys && grep -sH . net/ipv[46]/ip_nonlocal_bind
for name; do id=$(id -u -- "$name" 2> /dev/null) && echo "$name:$id"; done; :`;
const SHOW_SCRIPT = `[ ! -f "$1" ] || [ "$(wc -c < "$1")" -gt ${LONGEST_SCRIPT} ] || cat -- "$1" || :`;

/** Reads a keepalived's file, its scripts and their users. @throws Unread */
export async function readKeepalivedOf(host: Host, program: HostProgram): Promise<Launch> {
  const lines = await readKeepalivedLines(host.remote, program);
  const id =
    hostIdsIn(lines).length === 0
      ? ''
      : (findOption(program.argv, '-i', '--config-id') ?? (await ask(host, ['uname', '-n'])).trim().split('.')[0]);
  const users = statementsOf(lines, id).flatMap(
    ({ keyword, values }) => (/^(script_)?user$/.test(keyword) && values[0]) || [],
  );
  const launch: Launch = {
    program: 'keepalived',
    host: await describeHost(host, ['keepalived_script', ...users]),
    files: [joinLines(host, lines)],
    args: [{ path: host.name, line: 1, text: `--config-id=${id}` }],
    env: [],
    fileSystem: { find: async (path) => [{ path, text: await ask(host, ['sh', '-c', SHOW_SCRIPT, 'sh', path]) }] },
  };
  // The parser reads the scripts now, while the host is connected, and keeps them.
  if ((await parseKeepalived(launch)).instances.length === 0) throw unread(host, program);
  return launch;
}

/** Reads a vip-manager's settings, unless it follows the leader of `strangers`. @throws Unread */
export async function readVipManagerOf(
  host: Host,
  program: HostProgram,
  strangers: readonly Patroni[],
): Promise<Launch[]> {
  const entries = await readVipManagerEntries(host.remote, program);
  const { ip, key, value: trigger } = readVipManager(entries);
  if (!ip) throw unread(host, program);
  if (strangers.some(({ values }) => key?.value.split('/').includes(scalarText(values['scope'])))) return [];
  if (!trigger) entries.push({ ...ip, name: 'trigger-value', value: (await ask(host, ['uname', '-n'])).trim() });
  const args = entries.map(({ name, value, path, line }) => ({
    path: `${host.name}:${path}`,
    line,
    text: `--${name}=${value}`,
  }));
  return [
    {
      program: 'vip-manager',
      host: await describeHost(host, []),
      files: [],
      args,
      env: [],
      fileSystem: openDeployedFiles([]),
    },
  ];
}

function joinLines({ name }: Host, lines: readonly FileLine[]): SourceFile {
  const origins = lines.map(({ path, line }) => ({ path: `${name}:${path}`, line }));
  return { path: origins[0]?.path ?? name, text: lines.map(({ text }) => text).join('\n'), origins };
}

async function describeHost(host: Host, users: readonly string[]): Promise<SourceHost> {
  const rows = [...(await ask(host, ['sh', '-c', SHOW_HOST, 'sh', ...users])).matchAll(/^(.*):(\d+)$/gm)];
  const select = (isKernel: boolean): Map<string, number> =>
    new Map(
      rows.flatMap(([, name = '', value]) =>
        name.includes('/') === isKernel ? [[name.replaceAll('/', '.'), Number(value)]] : [],
      ),
    );
  return { name: host.name, addresses: host.addresses, sysctls: select(true), userIds: select(false) };
}

function unread(host: Host, { name }: HostProgram): Unread {
  return new Unread(`no address was found for the ${name} on ${host.name}`);
}
