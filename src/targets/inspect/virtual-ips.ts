import { isIP } from 'node:net';
import { posix } from 'node:path';
import type { ProgramName } from '../../cluster/components/host.js';
import { timeout } from '../../core/timeouts.js';
import type { Remote } from '../../infra/remote/remote.js';
import type { HostProgram } from './survey.js';

/** Prints a file with those that it includes, as keepalived does: by patterns, from the file's own folder. */
const SHOW = `show() (
  [ -f "$1" ] && [ $2 -lt 10 ] && cd "$(dirname -- "$1")" || exit 0
  while read -r first rest || [ -n "$first" ]; do
    case $first in include|include?) for file in $rest; do show "$file" $(($2 + 1)); done;; *) printf '%s %s\\n' "$first" "$rest";; esac
  done < "\${1##*/}"
)
for file; do show "$file" 0; done`;

const KEEPALIVED_FILES = ['/etc/keepalived/keepalived.conf', '/usr/local/etc/keepalived/keepalived.conf'];

/**
 * The addresses that a keepalived or a vip-manager may put on its host; none where they cannot be read. Undefined for
 * other programs. Only reads.
 */
export async function findVirtualIps(remote: Remote, program: HostProgram): Promise<string[] | undefined> {
  const { name, argv, environment, directory } = program;
  const words = argv.flatMap((word) => word.split(/=(.*)/s, 2));
  const option = (...flags: string[]): string | undefined => words.find((_, at) => flags.includes(words[at - 1] ?? ''));
  const read = async (path: string | undefined, usual: readonly string[] = []): Promise<string> => {
    const paths = path === undefined ? usual : [posix.resolve(directory || '/', path)];
    return (await remote.exec(['sh', '-c', SHOW, 'sh', ...paths], { timeoutMs: timeout('step') })).stdout;
  };
  const finders: Partial<Record<ProgramName, () => Promise<string[]>>> = {
    keepalived: async () => addressesOfKeepalived(await read(option('-f', '--use-file'), KEEPALIVED_FILES)),
    'vip-manager': async () => {
      const address =
        option('--ip', '-ip') ??
        environment['VIP_IP'] ??
        /^ip: *["']?([\da-f.:]+)/im.exec(await read(option('--config', '-config') ?? environment['VIP_CONFIG']))?.[1];
      return address !== undefined && isIP(address) !== 0 ? [address] : [];
    },
  };
  return finders[name]?.();
}

/** The first word of each line in the blocks `virtual_ipaddress` and `virtual_ipaddress_excluded`. */
export function addressesOfKeepalived(text: string): string[] {
  const blocks = text.replaceAll(/[#!].*/g, '').matchAll(/\bvirtual_ipaddress(?:_excluded)?\s*\{([^}]*)/g);
  const firstWords = [...blocks].flatMap(([, block = '']) => block.match(/^[ \t]*[^\s/]+/gm) ?? []);
  return [...new Set(firstWords.map((word) => word.trim()).filter((word) => isIP(word) !== 0))];
}
