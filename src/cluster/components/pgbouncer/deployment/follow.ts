import { formatList } from '../../../deployment/describe.js';
import type { Setting } from '../../../deployment/edit.js';
import { covers, type Files } from '../../../deployment/files.js';
import type { Fix } from '../../../deployment/fix.js';
import {
  describeAddress,
  describeHost,
  isFlaw,
  lineOf,
  nodeOn,
  toFix,
  VIRTUAL_IP,
  type Call,
  type DeadEnd,
  type Flaw,
  type Listener,
  type Stop,
} from '../../../deployment/hop.js';
import { CLOSED_PORT } from '../../../topology/layout.js';
import type { Program } from '../../../topology/programs/program.js';
import { hostOfStandIn } from '../../../topology/programs/stand-ins.js';
import { isSameHost } from '../../../topology/programs/way.js';
import { USUAL_PORTS } from '../../usual-ports.js';
import {
  isSocketDirectory,
  parameterOf,
  parsePgbouncerConfig,
  type Database,
  type PgbouncerConfig,
} from '../config-file.js';
import { POSTGRES_SOCKETS } from '../twin-paths.js';

export const OWN_POSTGRES =
  "give each PgBouncer an entry with only the `host` and `port` at which its own node's PostgreSQL listens, and reload it";

/** Where the entry has to lead. That depends on whether an earlier hop has found the leader. */
function redirectEntry({ way: { proxies, movers } }: Files, { to, trail }: Call): Fix {
  const isAtLeader = trail.includes('haproxy') || (to === VIRTUAL_IP && proxies.length === 0);
  const toProxy =
    proxies.length === 0
      ? "set up an HAProxy that checks /primary on all nodes, give PgBouncer's entry only its `host` and `port`, and reload PgBouncer"
      : `give PgBouncer's entry only ${movers.length > 0 ? 'the virtual IP' : "HAProxy's hosts"} as \`host\`, with HAProxy's \`port\` for writes, and reload PgBouncer`;
  return toFix(isAtLeader ? OWN_POSTGRES : toProxy);
}

/** One PgBouncer, with the entry that the applications' writes take. */
export function pgbouncerListener(files: Files, pooler: Program): Listener {
  const config = parsePgbouncerConfig(pooler.file ?? '');
  const { listens, write, statements } = config;
  const at = (line: number): Setting =>
    files.stack.programs ? lineOf(pooler, { line }) : { of: 'layout', path: 'poolerHosts' };
  const mode = parameterOf(statements, 'server_tls_sslmode')?.value ?? '';
  const hasTls = mode === 'disable' ? false : /^(require|verify-)/.test(mode) || undefined;
  const take: Listener['take'] = (call, _moment, connect) => {
    const refusal = refusalOf(files, pooler, config, call);
    if (refusal) return [{ rule: 'pooler-address', ...refusal, setting: at(refusal.line) }];
    if (!write) return [];
    const targets = write.hosts.map((host) => hostOfStandIn(host) ?? (isSocketDirectory(host) ? 'socket' : 'loopback'));
    // For a PostgreSQL that is not on the loopback, the import has put in a closed port.
    const isDeaf =
      targets[0] === 'loopback' && !covers(files, nodeOn(files, pooler.host)?.postgres?.listens ?? ['all'], 'loopback');
    const port = isDeaf && write.port === CLOSED_PORT ? USUAL_PORTS.postgres : write.port;
    const stops = targets.map((to) => connect({ to, at: port, hasTls }));
    // It tries the next host of its list.
    const running = stops.filter((some) => some.every((stop) => isFlaw(stop) || stop.end !== 'dead'));
    const isChosen = (to: string): boolean => /^(patroni|proxy)/.test(to) && !isSameHost(to, pooler.host, files.layout);
    return (running.length > 0 ? running : stops).flat().map((stop): Stop => {
      if (isFlaw(stop)) return stop;
      const isCentral = call.trail.length === 0 && call.to !== VIRTUAL_IP && !targets.includes(VIRTUAL_IP);
      const isToBlame = {
        closed: true,
        'for-reads': true,
        replica: isCentral || targets.some(isChosen),
        dead:
          targets.includes(stop.host) &&
          isChosen(stop.host) &&
          (stop.program === 'postgres' || files.way.proxies.length > 1),
      }[stop.end];
      return isToBlame
        ? { ...blameEntry(files, write, targets, stop), remedy: redirectEntry(files, call), setting: at(write.line) }
        : stop;
    });
  };
  return { program: 'pgbouncer', host: pooler.host, ports: [listens.port], setting: at(write?.line ?? 1), take };
}

type Refusal = Pick<Flaw, 'fact' | 'remedy' | 'isRefusal'> & { line: number };

/** Why a call gets no further than this PgBouncer, whatever is behind it. */
function refusalOf(files: Files, { host }: Program, config: PgbouncerConfig, call: Call): Refusal | undefined {
  const { listens, write, statements } = config;
  const malformed = statements.find(({ kind }) => kind === 'malformed');
  if (malformed) {
    const fact = 'PgBouncer cannot read a line, and does not start';
    return {
      fact,
      line: malformed.line,
      remedy: 'write that line as `name = value`, or remove it, and start PgBouncer',
      isRefusal: true,
    };
  }
  if (listens.port === USUAL_PORTS.postgres && nodeOn(files, host)) {
    const fact = "PgBouncer has PostgreSQL's port, and cannot listen there";
    return {
      fact,
      line: listens.portLine,
      remedy: 'give PgBouncer a free `listen_port`, start it, and send its clients there',
      isRefusal: true,
    };
  }
  const listensOn = (to: string): boolean =>
    listens.hosts.some(
      (one) => /^(\*|0\.0\.0\.0|::)$/.test(one) || isSameHost(hostOfStandIn(one) ?? '', to, files.layout),
    );
  // An application may have its PgBouncer on its own host. An unknown address may be a second one of this host.
  const mayReach = call.to === VIRTUAL_IP ? false : !call.from || listens.hosts.some((one) => one.startsWith('nobody'));
  if (!mayReach && /^(vip|patroni|proxy)/.test(call.to) && !listensOn(call.to)) {
    const address = call.to === VIRTUAL_IP ? describeAddress(files) : "its host's address, to which HAProxy connects";
    const remedy = toFix(
      'set `listen_addr = *`, and restart PgBouncer',
      "PgBouncer's `auth_type` is neither `trust` nor `any`, or a firewall keeps strangers out: it then listens on all interfaces.",
    );
    return { fact: `PgBouncer does not listen on ${address}`, line: listens.line, remedy };
  }
  if (!write) return { fact: 'PgBouncer has no entry under [databases]', line: 1, remedy: redirectEntry(files, call) };
  const sockets = write.hosts.filter(isSocketDirectory);
  if (!host.startsWith('patroni') || sockets.every((one) => one === POSTGRES_SOCKETS)) return undefined;
  return {
    fact: "PgBouncer looks for PostgreSQL's socket in a directory that is not among `unix_socket_directories`",
    line: write.line,
    remedy:
      'set `host` of that entry to one of `unix_socket_directories`, admit the applications by a `local` line with a password at the top of pg_hba, and reload both programs',
  };
}

function blameEntry(
  files: Files,
  entry: Database,
  targets: readonly string[],
  stop: DeadEnd,
): Omit<Flaw, 'setting' | 'remedy'> {
  if (stop.end === 'closed')
    return {
      rule: 'pooler-address',
      fact: 'PgBouncer connects to a port at which neither PostgreSQL nor HAProxy listens',
    };
  if (stop.end === 'for-reads')
    return {
      rule: 'writes-to-replicas',
      fact: `PgBouncer connects to HAProxy's port ${entry.port}, which is for reads`,
      effect: {
        title: "PgBouncer sends writes to HAProxy's port for reads",
        harm: 'replicas get them and refuse them',
      },
    };
  const hosts = formatList(targets.map((to) => describeHost(files, /^(socket|loopback)$/.test(to) ? stop.host : to)));
  const fact = targets.length > 1 ? `PgBouncer takes ${hosts} in turn, replicas too` : `PgBouncer stays with ${hosts}`;
  return { rule: 'pooler-fixed-node', fact, isScriptable: targets.length === 1 };
}
