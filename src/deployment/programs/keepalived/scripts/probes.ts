import { posix } from 'node:path';
import { PROCESSES, URL_PATH, type Answer, type Probe } from '../../../../cluster/components/keepalived/check.js';
import { USUAL_PORTS } from '../../../../cluster/components/usual-ports.js';
import { OPAQUE, parseOptions, passIf, printed, type Result } from './filters.js';
import { ensure, Unreadable } from './syntax.js';

/** The commands that ask a program something, and what each prints for an answer. Hosts and ports are the user's. */

export interface World {
  ask: (probe: Probe) => Answer;
  /** The name of its host's member. */
  member: string;
  /** What the user's Patroni calls a primary: `master` before 4.0. */
  primaryRole: string;
  user: string;
  files: ReadonlyMap<string, string>;
  /** How many processes a running program has. */
  processes: number;
}

export interface Asker {
  world: World;
  /** Of the script's file, which `pgrep` finds too. */
  path: string;
  /** From `timeout`, around the command. */
  timeoutS: number | undefined;
  variables: Map<string, string>;
}

function within({ timeoutS }: Asker, written?: string): { timeoutS?: number } {
  const least = Math.min(timeoutS || Infinity, Number(written) || Infinity);
  return least > 0 && least <= 3600 ? { timeoutS: least } : {};
}

function askOverHttp(asker: Asker, urls: readonly string[], timeout?: string): { status: string; body: string } {
  const [, scheme = 'http', host, port, path = '/'] =
    /^(?:(https?):\/\/)?(?:[^/]*@)?(\[[^\]]*\]|[^:/]+):(\d+)(\/.*)?$/.exec(urls.join(' ')) ?? [];
  // These have other bodies than a member's state.
  ensure(host !== undefined && URL_PATH.test(path) && !/^\/(cluster|config|history|metrics)/.test(path));
  const tls = scheme === 'https' ? { tls: true } : {};
  const answer = asker.world.ask({ kind: 'http', host, port: Number(port), path, ...tls, ...within(asker, timeout) });
  const [status = '', role] = answer.split('-');
  return { status: { ok: '200', error: '503' }[status] ?? '000', body: role ? formatBody(role, asker.world) : '' };
}

/** As Patroni's `get_postgresql_status` gives it. */
function formatBody(role: string, { member, primaryRole }: World): string {
  const state = {
    primary: `"running", "postmaster_start_time": "", "role": "${primaryRole}", "replication": [{"state": "streaming"}]`,
    replica: '"running", "postmaster_start_time": "", "role": "replica", "replication_state": "streaming"',
  }[role];
  return `{"state": ${state ?? '"stopped", "role": "replica"'}, "patroni": {"scope": "${OPAQUE}", "name": "${member}"}}`;
}

function curl(args: readonly string[], asker: Asker): Result {
  const { operands, has, get } = parseOptions(
    args,
    's silent S show-error f fail k insecure L location I head i include q 4 o= output= w= write-out= m= max-time= ' +
      'connect-timeout= u= user= X= request= H= header= noproxy= cacert= cert= key=',
  );
  const method = get('X', 'request') ?? 'GET';
  if (!/^(GET|OPTIONS)$/.test(method)) throw new Unreadable();
  const { status, body } = askOverHttp(asker, operands, get('m', 'max-time'));
  const code = status === '000' ? 7 : status !== '200' && has('f', 'fail') ? 22 : 0;
  const head = `HTTP/1.0 ${status} ${status === '200' ? 'OK' : 'Service Unavailable'}\r\n`;
  const shown = (has('I', 'head', 'i', 'include') ? head : '') + (has('I', 'head') || method !== 'GET' ? '' : body);
  const written = (get('w', 'write-out') ?? '').replaceAll(/%\{(http|response)_code\}/g, status);
  if (written.includes('%{')) throw new Unreadable();
  const isShown = code === 0 && (get('o', 'output') ?? '-') === '-';
  return { code, output: (isShown ? shown : '') + written.replaceAll('\\n', '\n') };
}

function wget(args: readonly string[], asker: Asker): Result {
  const { operands, get } = parseOptions(
    args,
    'q quiet spider no-check-certificate no-proxy O= T= timeout= t= tries= ca-certificate= user= password=',
  );
  const { status, body } = askOverHttp(asker, operands, get('T', 'timeout'));
  return status === '200' ? { code: 0, output: get('O') === '-' ? body : '' } : passIf(false, status === '000' ? 4 : 8);
}

export function connects(asker: Asker, host = '', port = '', timeout?: string): boolean {
  if (!/^\d+$/.test(port)) throw new Unreadable();
  return asker.world.ask({ kind: 'tcp', host, port: Number(port), ...within(asker, timeout) }) === 'yes';
}

function nc(args: readonly string[], asker: Asker): Result {
  const { operands, has, get } = parseOptions(args, 'z v n 4 w=');
  if (!has('z') || operands.length !== 2) throw new Unreadable();
  return passIf(connects(asker, operands[0], operands[1], get('w')));
}

const LOGIN = 'h= host= p= port= U= username= d= dbname= q quiet';

/** A socket's folder stands for the host's own address, since `listen` does not matter for it. */
function serverOf(get: (...names: string[]) => string | undefined, { variables }: Asker): [string, number] {
  const host = get('h', 'host') ?? variables.get('PGHOST') ?? '/';
  const port = get('p', 'port') ?? variables.get('PGPORT') ?? USUAL_PORTS.postgres;
  return [host.startsWith('/') ? '' : host, Number(port)];
}

function pgIsReady(args: readonly string[], asker: Asker): Result {
  const { operands, get } = parseOptions(args, `${LOGIN} t= timeout=`);
  if (operands.length > 0) throw new Unreadable();
  const [host, port] = serverOf(get, asker);
  const isReady =
    asker.world.ask({ kind: 'ready', host, port, ...within(asker, get('t', 'timeout') ?? '3') }) === 'yes';
  return printed(args.includes('-q') ? [] : [isReady ? 'accepting connections' : 'no response'], isReady ? 0 : 2);
}

function psql(args: readonly string[], asker: Asker): Result {
  const { operands, has, get } = parseOptions(args, `${LOGIN} t tuples-only A no-align X w c= command=`);
  const [host, port] = serverOf(get, asker);
  const query = /^select (not )?pg_is_in_recovery\(\) ?;?$/i.exec(get('c', 'command')?.trim() ?? '');
  const isOwn = /^(|localhost|127\.0\.0\.1)$/.test(host) && port === USUAL_PORTS.postgres;
  if (!query || !isOwn || operands.some((one) => !/^\w+$/.test(one))) throw new Unreadable();
  const role = asker.world.ask({ kind: 'recovery', ...within(asker) });
  if (role === 'none') return passIf(false, 2);
  const value = `${has('A', 'no-align') ? '' : ' '}${(role === 'replica') === !query[1] ? 't' : 'f'}`;
  return printed(has('t', 'tuples-only') ? [value] : [query[1] ? '?column?' : 'pg_is_in_recovery', value, '(1 row)']);
}

function patronictl(args: readonly string[], asker: Asker): Result {
  const { operands, get } = parseOptions(args, 'c= config-file= k insecure f= format=');
  const format = get('f', 'format') ?? 'pretty';
  if (operands[0] !== 'list' || !/^(pretty|tsv)$/.test(format)) throw new Unreadable();
  const role = asker.world.ask({ kind: 'leader', ...within(asker) });
  if (role === 'none') return passIf(false);
  const rows = [asker.world.member, OPAQUE].map((name, index) => {
    const state = (role === 'primary') === (index === 0) ? ['Leader', 'running'] : ['Replica', 'streaming'];
    const cells = [name, OPAQUE, ...state, OPAQUE];
    return format === 'tsv' ? [OPAQUE, ...cells].join('\t') : `| ${cells.join(' | ')} |`;
  });
  return printed([OPAQUE, ...rows]);
}

/** A process's id stands for its program, so that `kill -0` knows which one it asks for. */
const FIRST_PID = 1001;

function programIn(text: string, isExact: boolean): (typeof PROCESSES)[number] {
  const name = PROCESSES.find((one) => (isExact ? text === one : text.includes(one)));
  if (name === undefined) throw new Unreadable();
  return name;
}

export function pidOf(text: string): string {
  return String(FIRST_PID + PROCESSES.indexOf(programIn(text.replace('postmaster', 'postgres'), false)));
}

function listProcess({ world }: Asker, names: readonly string[]): Result {
  const name = programIn(posix.basename(names.join(' ')).replace(/\.service$/, ''), true);
  const count = world.ask({ kind: 'process', name }) === 'yes' ? world.processes : 0;
  return printed(Array<string>(count).fill(pidOf(name)), Number(count === 0));
}

function pgrep(args: readonly string[], asker: Asker): Result {
  const { operands, has } = parseOptions(args, 'x exact f full c o n');
  // The kernel names a process after the first 15 characters of its script.
  const own = has('f', 'full') ? asker.path : posix.basename(asker.path).slice(0, 15);
  const findsItself = !has('x', 'exact') && own.includes(operands.join(' '));
  const { code, output } = findsItself ? printed(['1']) : listProcess(asker, operands);
  return has('c') ? printed([String((1 - code) * asker.world.processes)], code) : { code, output };
}

/** Signal 0 only asks whether the process is there. */
function withoutSignal(args: readonly string[]): string[] {
  const rest = /^(?:-q )?-(?:s )?0(?: -q| -x)?(?: (.*))?$/.exec(args.join(' '));
  if (!rest) throw new Unreadable();
  return rest[1]?.split(' ') ?? [];
}

function kill(args: readonly string[], asker: Asker): Result {
  const [pid] = withoutSignal(args);
  return passIf(pid !== undefined && listProcess(asker, [PROCESSES[Number(pid) - FIRST_PID] ?? '']).code === 0);
}

function systemctl(args: readonly string[], asker: Asker): Result {
  const { operands, has } = parseOptions(args, 'q quiet no-pager');
  const [verb, ...units] = operands;
  if (verb !== 'is-active' && verb !== 'status') throw new Unreadable();
  const isActive = listProcess(asker, units).code === 0;
  const state = isActive ? 'active' : 'inactive';
  const text = verb === 'status' ? `Active: ${state} (${isActive ? 'running' : 'dead'})` : state;
  return printed(has('q', 'quiet') ? [] : [text], isActive ? 0 : 3);
}

function ps(args: readonly string[], asker: Asker): Result {
  const { has, get } = parseOptions(args, 'C= no-header no-headers no-heading');
  const { code, output } = listProcess(asker, [get('C') ?? '']);
  const header = has('no-header', 'no-headers', 'no-heading') ? '' : 'PID TTY TIME CMD\n';
  return { code, output: header + output.replaceAll('\n', ` ? 00:00:00 ${get('C')}\n`) };
}

/** Without -x, it finds a Python script only in some releases. */
function pidof(args: readonly string[], asker: Asker): Result {
  const { operands, has } = parseOptions(args, 's x q');
  ensure(has('x') || !operands.join().includes('patroni'));
  const { code, output } = listProcess(asker, operands);
  return { code, output: has('q') ? '' : output.replaceAll(/\n(?=.)/g, ' ') };
}

export const PROBES: Record<string, (args: readonly string[], asker: Asker) => Result> = {
  curl,
  wget,
  nc,
  ncat: nc,
  pg_isready: pgIsReady,
  psql,
  patronictl,
  pgrep,
  kill,
  systemctl,
  ps,
  pidof,
  killall: (args, asker) => passIf(listProcess(asker, withoutSignal(args)).code === 0),
  pkill: (args, asker) => passIf(!pgrep([...args.filter((one) => one === '-x'), ...withoutSignal(args)], asker).code),
  hostname: ([flag = '-s'], { world }) =>
    printed([/^-i$/i.test(flag) ? '0.0.0.0' : flag === '-s' ? world.member : OPAQUE]),
};
