import { posix } from 'node:path';
import { parseKeepalived } from '../../cluster/components/keepalived/config-file.js';
import { parseVipManager, vipVariable } from '../../cluster/components/vip-manager/config-file.js';
import type { VirtualIp } from '../../cluster/components/vip/virtual-ip.js';
import { timeout } from '../../core/timeouts.js';
import type { Remote } from '../../infra/remote/remote.js';
import type { HostProgram } from './survey.js';

/**
 * Prints a file with those that it includes, as keepalived does: by patterns, from the file's own folder. Each line
 * follows its path and number.
 */
const SHOW = `show() (
  [ -f "$1" ] && [ $2 -lt 10 ] && cd "$(dirname -- "$1")" || exit 0
  number=0
  while read -r first rest || [ -n "$first" ]; do
    number=$((number + 1))
    case $first in
      include|include?) for file in $(printf %s "$rest" | tr -d '"'); do show "$file" $(($2 + 1)); done;;
      *) printf '%s\\t%s\\t%s %s\\n' "$PWD/\${1##*/}" $number "$first" "$rest";;
    esac
  done < "\${1##*/}"
)
for file; do show "$file" 0; done`;

const KEEPALIVED_FILES = ['/etc/keepalived/keepalived.conf', '/usr/local/etc/keepalived/keepalived.conf'];

export const MOVERS = ['keepalived', 'vip-manager'] as const;

export function movesVirtualIps({ name }: HostProgram): boolean {
  return MOVERS.some((mover) => mover === name);
}

/**
 * The addresses that a keepalived or a vip-manager may put on its host; none where they cannot be read. Undefined for
 * other programs. Only reads.
 */
export async function findVirtualIps(remote: Remote, program: HostProgram): Promise<string[] | undefined> {
  const found = await readVirtualIps(remote, program);
  return found && [...new Set(found.map(({ address }) => address.value))];
}

/** As `findVirtualIps`, with what decides who has each. Paths are those on the host. */
export async function readVirtualIps(remote: Remote, program: HostProgram): Promise<VirtualIp[] | undefined> {
  const { name, argv, environment, directory } = program;
  const words = argv.flatMap((word) => word.split(/=(.*)/s, 2));
  const option = (...flags: string[]): string | undefined => words.find((_, at) => flags.includes(words[at - 1] ?? ''));
  const resolve = (path: string): string => posix.resolve(directory || '/', path);
  const run = async (...command: string[]): Promise<string> =>
    (await remote.exec(command, { timeoutMs: timeout('step') })).stdout;
  const ofKeepalived = async (): Promise<VirtualIp[]> => {
    const own = option('-f', '--use-file');
    const shown = await run('sh', '-c', SHOW, 'sh', ...(own === undefined ? KEEPALIVED_FILES : [resolve(own)]));
    const rows = [...shown.matchAll(/^(.*?)\t(\d+)\t(.*)/gm)];
    return parseKeepalived(rows.map(([, path = '', line, text = '']) => ({ path, line: Number(line), text })));
  };
  const ofVipManager = async (): Promise<VirtualIp[]> => {
    const given = (key: string): string => option(`--${key}`, `-${key}`) ?? environment[vipVariable(key)] ?? '';
    const path = given('config') && resolve(given('config'));
    const file = { path, text: path && (await run('cat', '--', path)) };
    const found = parseVipManager(file, (key) => ({ value: given(key), path: 'environment of vip-manager', line: 1 }));
    return found ? [found] : [];
  };
  return new Map([
    ['keepalived', ofKeepalived],
    ['vip-manager', ofVipManager],
  ]).get(name)?.();
}
