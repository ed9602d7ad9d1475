import type { Controls, ProgramName } from '../../cluster/components/host.js';
import { PROCESS_MODELS, PROCESS_NAMES } from '../../cluster/components/process-models.js';
import { timeout } from '../../core/timeouts.js';
import { parseSocketEnd, type SocketEnd } from '../../infra/remote/connections.js';
import { execute, type Remote } from '../../infra/remote/remote.js';

/** A TCP port that a program listens on. */
export type Listener = SocketEnd;

/** What a program runs in on its host, if it has a file system of its own. */
interface Enclosure {
  /** The same for all programs in there. */
  name: string;
  /** Runs commands in there, as the program's user. */
  remote: Remote;
  /** Of all its programs, as the host reaches them. */
  listeners: Listener[];
  /** The host's number of a port that a configuration in there names. */
  portOnHost: (port: number) => number;
  controls: Controls;
}

/** A running program of a cluster: the first process of its family. */
export interface HostProgram {
  name: ProgramName;
  pid: number;
  user: string;
  argv: string[];
  /** May hold secrets. Empty where it cannot be read. */
  environment: Record<string, string>;
  /** Its working directory; that of a postmaster is its data directory. */
  directory: string;
  executable: string;
  /** The systemd service that runs it. Absent under another supervisor, whose unit is not the program's own. */
  unit?: string | undefined;
  /** By the host's clock, in ms since the epoch, to a second. */
  startedAtMs: number;
  listens: Listener[];
  enclosure?: Enclosure;
}

export interface HostSurvey {
  /** Without loopback and link-local ones. */
  addresses: string[];
  programs: HostProgram[];
  /** Those with pids of their own, whose paths and ports are not the host's. A target may know what encloses them. */
  nested?: HostProgram[];
  /** Of all processes. A program that has dropped its privileges may hide which are its own. */
  listeners: Listener[];
}

/** Defines `unit_of /proc/PID PARENT`, which prints the service whose main process that is, or its shell is. */
export const UNIT_OF = `unit_of() {
  unit=$(grep -sE '^(0:|[0-9]+:name=systemd):' "$1/cgroup" | grep -v /user.slice/ | grep -oE '[^/]+[.]service' | tail -n 1)
  main=$([ -z "$unit" ] || systemctl show -p MainPID -- "$unit" 2>/dev/null); main=\${main#*=}
  case $main:$(cat "/proc/$main/comm" 2>/dev/null) in "\${1#/proc/}":*|"$2":*sh|"$2":su|"$2":sudo|"$2":runuser) printf %s "$unit";; esac
}`;

/**
 * Text of a process is printed as base64, since it may hold any byte. Where root lacks CAP_SYS_PTRACE, only a process's
 * own user may look into it.
 */
const SURVEY = `${UNIT_OF}
sockets() { grep -hs ' 0A ' $1/net/tcp $1/net/tcp6 | while read -r x at x x x x x x x inode x; do echo "$2 $inode $at"; done; }
b() { base64 2>/dev/null | tr -d '\\n'; }
echo "boot $(sed -n 's/^btime //p' /proc/stat) $(getconf CLK_TCK 2>/dev/null || echo 100)"
echo addresses $( (ip -o addr show scope global || hostname -I | tr ' ' '\\n' | sed 's/^/- - - /') 2>/dev/null | while read -r x x x a x; do echo "\${a%/*}"; done)
sockets /proc socket
for file in $(grep -lsaE '[p]atroni|[e]tcd|[h]aproxy|[p]gbouncer|[c]onsul|[Q]uorumPeerMain|[k]eepalived|[v]ip-manager|[p]ost(gres|master)' /proc/[0-9]*/cmdline); do
  p=\${file%/cmdline}; first=; read -r first x 2>/dev/null < "$file"
  case $first in postgres:*) continue;; esac
  grep -q '^NSpid:.[0-9]*[[:space:]]' "$p/status" && echo "nested \${p#/proc/}" && sockets "$p" inner
  read -r stat 2>/dev/null < "$p/stat" || continue
  set -- \${stat##*) }
  as=; readlink "$p/cwd" >/dev/null || as="setpriv --reuid $(stat -c %u "$p") --regid $(stat -c %g "$p") --clear-groups"
  echo "process,\${p#/proc/},$2,\${20},$(stat -c %U "$p"),$(unit_of "$p" "$2" | b),$(cat "$file" | b),$($as cat "$p/environ" | b),$($as readlink -n "$p/cwd" | b),$($as readlink -n "$p/exe" | b),$($as ls -l "$p/fd" | sed -n 's/.*socket:.\\([0-9]*\\).$/\\1/p' | tr '\\n' ' ')"
done 2>/dev/null
true`;

/** What runs on a host, found by its processes. Only reads. @throws when the host cannot be reached. */
export async function surveyHost(remote: Remote): Promise<HostSurvey> {
  return parseSurvey(
    await execute(remote, ['sh', '-c', SURVEY], { title: 'the listing of its processes', timeoutMs: timeout('step') }),
  );
}

/** Reads the output of the survey's script. */
export function parseSurvey(output: string): HostSurvey {
  const lines = output.split('\n');
  const rows = (name: string): string[][] =>
    lines.filter((line) => line.startsWith(`${name} `)).map((line) => line.split(' ').slice(1));
  const [bootS = 0, ticksPerS = 100] = (rows('boot')[0] ?? []).map(Number);
  const socketsIn = (name: string) => rows(name).map(([inode, at = '']) => [inode, parseSocketEnd(at)] as const);
  const sockets = new Map([...socketsIn('socket'), ...socketsIn('inner')]);
  const processes = lines
    .filter((line) => line.startsWith('process,'))
    .flatMap((line) => {
      const [, pid, parent, ticks, user = '', ...fields] = line.split(',');
      const [unit = '', command = '', environment = '', directory = '', executable = ''] = fields.map(decoded);
      const argv = command.replace(/\0+$/, '').split('\0');
      const name = programNamed(argv);
      if (name === undefined) return [];
      const variables = environment.split('\0').flatMap((entry) => {
        const at = entry.indexOf('=');
        return at > 0 ? [[entry.slice(0, at), entry.slice(at + 1)] as const] : [];
      });
      const program: HostProgram = {
        name,
        pid: Number(pid),
        user,
        argv,
        environment: Object.fromEntries(variables),
        directory,
        executable: executable.replace(/ \(deleted\)$/, ''),
        ...(unit === '' ? {} : { unit }),
        startedAtMs: Math.round((bootS + Number(ticks) / ticksPerS) * 1000),
        listens: (fields[5] ?? '').split(' ').flatMap((inode) => sockets.get(inode) ?? []),
      };
      return [{ program, parent: Number(parent) }];
    });
  const childrenOf = ({ pid, name }: HostProgram): HostProgram[] =>
    processes.filter(({ parent, program }) => parent === pid && program.name === name).map(({ program }) => program);
  const children = processes.flatMap(({ program }) => childrenOf(program));
  const programs = processes
    .map(({ program }) => program)
    .filter((program) => !children.includes(program))
    .map((program) => {
      const listens = [program, ...childrenOf(program)].flatMap((one) => one.listens);
      return { ...program, listens: [...new Map(listens.map((one) => [`${one.address} ${one.port}`, one])).values()] };
    });
  programs.sort((a, b) => a.startedAtMs - b.startedAtMs);
  const nested = programs.filter(({ pid }) => rows('nested').flat().includes(String(pid)));
  return {
    addresses: rows('addresses').flat(),
    programs: programs.filter((program) => !nested.includes(program)),
    ...(nested.length > 0 && { nested }),
    listeners: socketsIn('socket').map(([, listener]) => listener),
  };
}

const VIP_MANAGER = /^(\S*\/)?vip-manager( |$)/;

function decoded(base64: string): string {
  return Buffer.from(base64, 'base64').toString();
}

/** The program of a cluster that has this command line, if any. */
export function programNamed(argv: readonly string[]): ProgramName | undefined {
  if (VIP_MANAGER.test(argv[0] ?? '')) return 'vip-manager';
  if (/^(\S*\/)?(edb-)?post(gres|master)$/.test(argv[0] ?? '')) return 'postmaster';
  return PROCESS_NAMES.find((name) => PROCESS_MODELS[name].command?.test(argv.join(' ')));
}
