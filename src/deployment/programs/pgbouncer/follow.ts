import { formatList } from '../../../core/words.js';
import type { Setting } from '../../../cluster/source/edit.js';
import type { Files } from '../../files.js';
import type { Fix } from '../../fix.js';
import {
  describeAddress,
  describeHost,
  isFlaw,
  nodeOn,
  toFix,
  VIRTUAL_IP,
  type Call,
  type DeadEnd,
  type Flaw,
  type Listener,
  type Stop,
} from '../../hop.js';
import { hostOfStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { isSameHost } from '../../../cluster/topology/programs/way.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { NEWEST_KNOWN } from '../../../cluster/components/known-bugs/bug.js';
import { isSocketDirectory, parameterOf, PARAMETERS } from '../../../cluster/components/pgbouncer/config-file.js';
import { POSTGRES_SOCKETS } from '../../../cluster/components/pgbouncer/twin-paths.js';
import type { Mistake } from './validate.js';
import type { Entry, Pooler } from './config.js';
import { FOR_MAINTENANCE } from './place.js';
import { locateStatement } from './source.js';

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

const LISTEN_ON_ALL = toFix(
  'set `listen_addr = *`, and restart PgBouncer',
  "PgBouncer's `auth_type` is neither `trust` nor `any`, or a firewall blocks untrusted clients: it then listens on all interfaces.",
);

/** A call at one PgBouncer. */
interface Visit {
  files: Files;
  pooler: Pooler;
  call: Call;
  connect: Parameters<Listener['take']>[2];
}

/** Returns a listener for each PgBouncer. It follows every entry that may carry writes. */
export function listPgbouncerListeners(files: Files): Listener[] {
  return files.deployment.pgbouncer.instances.map((pooler) => {
    const { entries, listens, mistakes } = pooler.config;
    const write = entries.find(({ use }) => use === 'write');
    const isOther = ({ use, hosts, port }: Entry): boolean =>
      use === 'other' && (hosts.join() !== write?.hosts.join() || port !== write.port);
    const ofFile = [...mistakes.map((one) => describeMistake(pooler, one)), ...findMissingEntries(files, pooler)];
    const take: Listener['take'] = (call, _moment, connect) => {
      const visit = { files, pooler, call, connect };
      return [
        ...ofFile,
        ...checkListening(visit),
        ...(write
          ? followEntry(write, visit)
          : [blame(pooler, 1, 'has no entry under [databases]', redirectEntry(files, call))]),
        ...entries.filter(isOther).flatMap((entry) => followOther(entry, visit)),
      ];
    };
    return {
      program: 'pgbouncer',
      host: pooler.host.value,
      ports: [listens.port],
      setting: locate(pooler, write?.line ?? 1),
      take,
    };
  });
}

/** Returns the line of a parameter in each PgBouncer's file, or that of its section where it is not set. */
export function locateParameter({ deployment }: Pick<Files, 'deployment'>, name: string): Setting[] {
  return deployment.pgbouncer.instances.map((pooler) => {
    const { statements } = pooler.config;
    const header = statements.find(({ kind, section }) => kind === 'header' && section === PARAMETERS);
    return locate(pooler, (parameterOf(statements, name) ?? header)?.line ?? 1);
  });
}

function locate({ config }: Pooler, line: number): Setting {
  return { of: 'line', program: 'pgbouncer', ...locateStatement(config, line) };
}

function blame(pooler: Pooler, line: number, clause: string, remedy: Flaw['remedy']): Flaw {
  const { restsOn } = pooler.config;
  return { rule: 'pooler-address', fact: `PgBouncer ${clause}`, setting: locate(pooler, line), remedy, restsOn };
}

function describeMistake(pooler: Pooler, { kind, fact, line }: Mistake): Flaw {
  const remedy =
    kind === 'syntax'
      ? 'write that line as `name = value`, or remove it, and start PgBouncer'
      : 'correct that line, with any comment on a line of its own, and restart PgBouncer';
  const isRefusal = kind !== 'login';
  const flaw = blame(pooler, line, isRefusal ? `${fact}, and does not start` : fact, remedy);
  const entry = pooler.config.entries.find((one) => one.line === line && one.use !== 'write');
  const release = {
    subject: 'the release of PgBouncer',
    assumed: `${NEWEST_KNOWN.pgbouncer} or older`,
    option: '--running pgbouncer=VERSION',
  };
  return entry && !isRefusal
    ? assumeUsed(entry, flaw)
    : { ...flaw, isRefusal, restsOn: kind === 'unknown' ? release : undefined };
}

/** No file tells whether the applications write through a further entry. */
function assumeUsed({ name }: Entry, flaw: Flaw): Flaw {
  const restsOn = {
    subject: `the use of PgBouncer's entry ${name}`,
    assumed: 'applications write through it',
    option: `--accept ${flaw.rule}=REASON`,
  };
  return FOR_MAINTENANCE.test(name) ? { ...flaw, mayWork: true } : { ...flaw, restsOn };
}

/** Finds the entries that only the PgBouncers of other nodes have. */
function findMissingEntries({ deployment }: Files, pooler: Pooler): Flaw[] {
  const { entries, isBeside, restsOn } = pooler.config;
  if (!isBeside || restsOn || !entries[0] || entries.some(({ name }) => name === '*')) return [];
  const { line } = entries[0];
  const remedy = 'give the PgBouncers of all nodes the same names under [databases], and reload them';
  return deployment.pgbouncer.instances
    .flatMap(({ config }) => (config.isBeside ? config.entries : []))
    .filter(({ use, name }) => /write|other/.test(use) && !entries.some((one) => one.name === name))
    .map((entry) =>
      assumeUsed(entry, blame(pooler, line, `lacks the entry ${entry.name}, which another node has`, remedy)),
    );
}

function checkListening({ files, pooler, call }: Visit): Flaw[] {
  const { listens, mistakes, allowsNonlocalBind } = pooler.config;
  if (listens.port === USUAL_PORTS.postgres && nodeOn(files, pooler.host.value)) {
    const remedy = 'give PgBouncer a free `listen_port`, start it, and send its clients there';
    return [
      { ...blame(pooler, listens.portLine, "has PostgreSQL's port, and cannot listen there", remedy), isRefusal: true },
    ];
  }
  if (
    listens.hosts.some((one) => /^(\*|0\.0\.0\.0|::)$/.test(one)) ||
    mistakes.some(({ line }) => line === listens.line)
  )
    return [];
  const isThere = listens.hosts.some((one) => isSameHost(hostOfStandIn(one) ?? '', call.to, files.layout));
  const flaw = (clause: string): Flaw => blame(pooler, listens.line, clause, LISTEN_ON_ALL);
  if (call.to !== VIRTUAL_IP) {
    // An application may have its PgBouncer on its own host. An unknown address may be a second one of this host.
    const mayReach = isThere || !call.from || listens.hosts.some((one) => one.startsWith('nobody'));
    return mayReach || !/^(vip|patroni|proxy)/.test(call.to)
      ? []
      : [flaw("does not listen on its host's address, to which HAProxy connects")];
  }
  if (!isThere) return [flaw(`does not listen on ${describeAddress(files)}`)];
  if (allowsNonlocalBind) return [];
  const restsOn = {
    subject: 'net.ipv4.ip_nonlocal_bind',
    assumed: "0, which is Linux's default",
    option: '--ssh HOST',
  };
  const unbound = flaw(
    `cannot bind ${describeAddress(files)} before its host has it, unless net.ipv4.ip_nonlocal_bind is 1`,
  );
  const effect = {
    title: 'PgBouncer binds a virtual IP that its host may lack',
    harm: 'nothing listens there after a failover',
  };
  return [{ ...unbound, effect, isScriptable: true, ...(allowsNonlocalBind === undefined && { restsOn }) }];
}

/** An entry may lead to the port for reads on purpose, and one for maintenance may use a `peer` login. */
function followOther(entry: Entry, visit: Visit): Flaw[] {
  return followEntry(entry, visit)
    .filter(isFlaw)
    .filter(
      ({ rule }) =>
        rule === 'pooler-fixed-node' || (rule !== 'writes-to-replicas' && !FOR_MAINTENANCE.test(entry.name)),
    )
    .map((flaw) => assumeUsed(entry, flaw));
}

function followEntry(entry: Entry, { files, pooler, call, connect }: Visit): Stop[] {
  const {
    host: { value: host },
    config: { statements, mistakes },
  } = pooler;
  if (mistakes.some(({ line }) => line === entry.line)) return [];
  const flaw = (clause: string, remedy: Flaw['remedy'] = redirectEntry(files, call)): Flaw =>
    blame(pooler, entry.line, entry.use === 'write' ? clause : `${clause} for the entry ${entry.name}`, remedy);
  const isGuessed = entry.fate?.kind === 'assumed';
  if (
    !isGuessed &&
    host.startsWith('patroni') &&
    entry.hosts.some((one) => isSocketDirectory(one) && one !== POSTGRES_SOCKETS)
  )
    return [
      flaw(
        "looks for PostgreSQL's socket in a directory that is not among `unix_socket_directories`",
        'set `host` of that entry to one of `unix_socket_directories`, admit the applications by a `local` line with a password at the top of pg_hba, and reload both programs',
      ),
    ];
  const mode = parameterOf(statements, 'server_tls_sslmode')?.value.toLowerCase() ?? '';
  const hasTls = mode === 'disable' ? false : /^(require|verify-)/.test(mode) || undefined;
  const targets = entry.hosts.map((one) => hostOfStandIn(one) ?? (isSocketDirectory(one) ? 'socket' : 'loopback'));
  const stops = targets.map((to) => connect({ to, at: entry.port, hasTls }));
  // PgBouncer tries the next host of its list.
  const running = stops.filter((some) => some.every((stop) => isFlaw(stop) || stop.end !== 'dead'));
  const isChosen = (to: string): boolean => /^(patroni|proxy)/.test(to) && !isSameHost(to, host, files.layout);
  // The PgBouncers of the nodes are only the second hop where another one leads to them.
  const isBehind =
    pooler.config.isBeside && files.deployment.pgbouncer.instances.some(({ config }) => !config.isBeside);
  const isCentral = !isBehind && call.trail.length === 0 && call.to !== VIRTUAL_IP && !targets.includes(VIRTUAL_IP);
  const isPinnedTo = ({ end, host: to, program }: DeadEnd): boolean =>
    end === 'replica'
      ? isCentral || targets.some(isChosen)
      : targets.includes(to) && isChosen(to) && (program === 'postgres' || files.way.proxies.length > 1);
  return (running.length > 0 ? running : stops).flat().flatMap((stop): Stop | Stop[] => {
    if (isFlaw(stop)) return stop;
    if (stop.end === 'closed')
      return isGuessed ? [] : flaw('connects to a port at which neither PostgreSQL nor HAProxy listens');
    if (stop.end === 'for-reads') {
      const effect = {
        title: "PgBouncer sends writes to HAProxy's port for reads",
        harm: 'replicas get them and refuse them',
      };
      return {
        ...flaw(`connects to HAProxy's port ${entry.port}, which is for reads`),
        rule: 'writes-to-replicas',
        effect,
      };
    }
    if (!isPinnedTo(stop)) return stop;
    const hosts = formatList(targets.map((to) => describeHost(files, /^(socket|loopback)$/.test(to) ? stop.host : to)));
    const clause = targets.length > 1 ? `takes ${hosts} in turn, replicas too` : `stays with ${hosts}`;
    return { ...flaw(clause), rule: 'pooler-fixed-node', isScriptable: targets.length === 1 };
  });
}
