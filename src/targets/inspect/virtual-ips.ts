import { posix } from 'node:path';
import { keepalivedIps } from '../../cluster/components/keepalived/config-file.js';
import { findOption, statementsOf } from '../../cluster/components/keepalived/statements.js';
import {
  entriesOf,
  overrideEntries,
  parseOverrides,
  settingOf,
  vipManagerIps,
  type Entry,
} from '../../cluster/components/vip-manager/config-file.js';
import { isMover } from '../../cluster/topology/programs/program.js';
import { timeout } from '../../core/timeouts.js';
import type { FileLine } from '../../core/user-text.js';
import type { Remote } from '../../infra/remote/remote.js';
import type { HostProgram } from './survey.js';

/**
 * Prints a file with those that it includes, as keepalived does: by patterns, from the file's own folder. Each line
 * follows its path and number. The lines of an include for one host get its `@name`.
 */
const SHOW = `alternatives() (
  case $1 in
    *{*,*\\}*) rest=\${1#*\\{}; set -f
      for one in $(printf %s "\${rest%%\\}*}" | tr , ' '); do alternatives "\${1%%\\{*}$one\${rest#*\\}}"; done;;
    *) printf '%s\\n' "$1";;
  esac
)
show() (
  [ -f "$1" ] && [ $2 -lt 10 ] && cd "$(dirname -- "$1")" || exit 0
  number=0
  while read -r first second rest || [ -n "$first" ]; do
    number=$((number + 1)) only=$3
    case $first in @*) only="$3$first " first=$second second=\${rest%% *} rest=\${rest#"$second"};; esac
    case $first in
      include|include?)
        for file in $(alternatives "$(printf %s "$second" | tr -d '"')"); do show "$file" $(($2 + 1)) "$only"; done;;
      *) printf '%s\\t%s\\t%s%s %s %s\\n' "$PWD/\${1##*/}" $number "$only" "$first" "$second" "$rest";;
    esac
  done < "\${1##*/}"
)
for file; do show "$file" 0 ''; done`;

const KEEPALIVED_FILES = ['/etc/keepalived/keepalived.conf', '/usr/local/etc/keepalived/keepalived.conf'];

export function movesVirtualIps({ name }: HostProgram): boolean {
  return isMover(name);
}

/**
 * The addresses that a keepalived or a vip-manager may put on its host; none where they cannot be read. Undefined for
 * other programs. Only reads.
 */
export async function findVirtualIps(remote: Remote, program: HostProgram): Promise<string[] | undefined> {
  const readers = new Map<string, () => Promise<string[]>>([
    ['keepalived', async () => keepalivedIps(statementsOf(await readKeepalivedLines(remote, program)))],
    ['vip-manager', async () => vipManagerIps(await readVipManagerEntries(remote, program))],
  ]);
  const found = await readers.get(program.name)?.();
  return found && [...new Set(found)];
}

async function outputOf(remote: Remote, ...command: string[]): Promise<string> {
  return (await remote.exec(command, { timeoutMs: timeout('step') })).stdout;
}

/** Paths are those on the host. */
export async function readKeepalivedLines(remote: Remote, program: HostProgram): Promise<FileLine[]> {
  const own = findOption(program.argv, '-f', '--use-file');
  const paths = own === undefined ? KEEPALIVED_FILES : [posix.resolve(program.directory || '/', own)];
  const rows = (await outputOf(remote, 'sh', '-c', SHOW, 'sh', ...paths)).matchAll(/^(.*?)\t(\d+)\t(.*)/gm);
  return [...rows].map(([, path = '', line, text = '']) => ({ path, line: Number(line), text }));
}

/** The settings in force: a flag wins over a variable, and that over the file. */
export async function readVipManagerEntries(remote: Remote, program: HostProgram): Promise<Entry[]> {
  const file = 'environment of vip-manager';
  const given = parseOverrides(
    Object.entries(program.environment).map(([name, value]) => ({ name, value, file, line: 1 })),
    program.argv.map((text) => ({ text, path: file, line: 1 })),
  );
  const config = given.findLast(({ name }) => name === 'config');
  const path = config && posix.resolve(program.directory || '/', config.value);
  const inFile = path === undefined ? [] : entriesOf(await outputOf(remote, 'cat', '--', path), path);
  return overrideEntries(
    inFile,
    given.filter(({ name }) => settingOf(name)),
  );
}
