import { cacheByFile, scopeOf, valuesOf, type ConfigSection } from './config-file.js';
import { acceptsLeaderOnly, checkOf, hasUnreadCheck, NO_HTTP_CHECK, passedBy } from './health-check.js';
import { backendNamed, checkedBy, isSameNode, serversOf, splitAddress, type Server } from './servers.js';
import { usualBackend } from './usual-backend.js';

/** Servers with their health check. */
interface Backend {
  back: ConfigSection;
  /** The section that checks them: another one where they `track` it. */
  checked: ConfigSection;
  /** As the settings have it: "OPTIONS /primary". */
  check: string;
  servers: Server[];
  checkPorts: string[];
}

/** A way in: a port, and the servers behind it. */
export interface Listener extends Backend {
  /** The section with the port: a `frontend`, or the `listen` that is `back` too. */
  front: ConfigSection;
  port: number;
}

export interface WriteAndReadListeners {
  write: Listener;
  /** Where the file has no other way in, reads go in where writes do. */
  read: Listener;
}

/** With the further ports that ask the same Patronis. The load of a run does not use them. */
export interface AllListeners extends WriteAndReadListeners {
  others: Listener[];
}

/** The names under which a run finds the backends (compose/images/haproxy/haproxy.cfg). */
export const STACK_NAMES = { write: 'postgres_rw', read: 'postgres_ro' } as const;
/** The name of a section in a stack, where it is neither of those two. */
export function otherName(name: string): string {
  return Object.values<string>(STACK_NAMES).includes(name) ? `${name}_other` : name;
}

export const READ_NAME = /replica|standby|slave|read(?!.?write)|(\b|_)ro\b/i;
/** Only the end of a name counts, since its start is often the name of the cluster. */
const WRITE_NAME = /(^|[^a-z])(primary|master|leader|write[sr]?|rw)([-_](direct|pool\w*|pgbouncer|\d+))?$/i;

/** PostgreSQL's and PgBouncer's usual ports, and those beside them. */
const DATABASE_PORT = /^[56]43\d$/;

function backendAt(back: ConfigSection, all: readonly ConfigSection[]): Backend | undefined {
  const checked = checkedBy(back, all);
  const check = checkOf(checked, all) ?? NO_HTTP_CHECK;
  const servers = serversOf(back, all);
  const checkPorts = serversOf(checked, all).map(({ checkPort, port }) => checkPort ?? String(port));
  return servers.length === 0 ? undefined : { back, checked, check, servers, checkPorts };
}

/** The TCP ports of a section's `bind` lines. */
export function boundPorts(front: ConfigSection): number[] {
  const addresses = valuesOf([front], 'bind').flatMap(([list = '']) => list.split(','));
  return addresses.flatMap((address) => splitAddress(address).port ?? []);
}

function listenerAt(
  front: ConfigSection,
  all: readonly ConfigSection[],
  back = usualBackend(front, all),
): Listener | undefined {
  const [port] = boundPorts(front);
  const backend = back && backendAt(back, all);
  return backend && port !== undefined ? { ...backend, front, port } : undefined;
}

/** Whether the servers are databases whose check asks Patroni. A web service, and Patroni's API, are their own check. */
function isDatabase({ back, check, servers, checkPorts }: Backend, all: readonly ConfigSection[]): boolean {
  if (check === NO_HTTP_CHECK) return false;
  if (valuesOf(scopeOf(back, all), 'mode').at(-1)?.[0] === 'http' || passedBy(check) === undefined) return false;
  return servers.some(({ port }) => port === 5432 || !checkPorts.includes(String(port)));
}

/** The ways in to databases under Patroni, in the order of the file. */
export function listenersOf(all: readonly ConfigSection[]): Listener[] {
  return allListeners(all).filter((listener) => isDatabase(listener, all));
}

const allListeners = cacheByFile((all: readonly ConfigSection[]): Listener[] =>
  all
    .filter((front) => ['listen', 'frontend'].includes(front.kind) && valuesOf([front], 'disabled').length === 0)
    .flatMap((front) => listenerAt(front, all) ?? []),
);

/** The ways in that lead to a leader. Any service may be asked for "/", so surer signs of Patroni are preferred. */
export function writeListenersOf(all: readonly ConfigSection[]): Listener[] {
  const found = listenersOf(all).filter(({ check }) => acceptsLeaderOnly(check));
  const sure = found.filter(
    ({ check, servers }) => !check.endsWith(' /') || DATABASE_PORT.test(String(servers[0]?.port)),
  );
  return sure.length > 0 ? sure : found;
}

/** Whether a section has databases of the cluster that `write` leads to, and asks the same Patronis about them. */
export function isOfCluster(section: ConfigSection, write: Listener, all: readonly ConfigSection[]): boolean {
  const backend = backendAt(section, all);
  if (!backend || !isDatabase(backend, all)) return false;
  const sharesNode = backend.servers.some((one) => write.servers.some((other) => isSameNode(one, other)));
  return sharesNode && backend.checkPorts.some((port) => write.checkPorts.includes(port));
}

/**
 * The first port that leads to the leader, and the first that leads to its replicas. Where no check is for the leader
 * alone, writes take the first that every node passes. Null: no port leads to a leader.
 */
export function writeAndReadListeners(all: readonly ConfigSection[]): WriteAndReadListeners | null {
  const write = writeListenersOf(all)[0] ?? listenersOf(all).find(({ check }) => passedBy(check) === 'all');
  if (!write) return null;
  const reads = listenersOf(all).filter(
    ({ back, check }) => back !== write.back && !acceptsLeaderOnly(check) && isOfCluster(back, write, all),
  );
  // A cluster may have no replica of one of these kinds.
  const anyReplica = reads.find(({ check }) => !/ \/(a?sync|quorum)/.test(check));
  return { write, read: anyReplica ?? reads[0] ?? write };
}

/** The ways in to databases, also broken ones. `ports` are those at which PostgreSQL is known to listen. */
export function databaseListeners(all: readonly ConfigSection[], ports: readonly number[] = []): Listener[] {
  return allListeners(all).filter(
    (one) =>
      isDatabase(one, all) ||
      one.servers.some(({ port = 0 }) => ports.includes(port) || DATABASE_PORT.test(String(port))),
  );
}

/**
 * The ways in, other than those two, that ask the same Patronis, or that send one of Patroni's checks for the same
 * databases to another port. One for a standby leader waits for another role.
 */
export function otherListeners(all: readonly ConfigSection[], { write, read }: WriteAndReadListeners): Listener[] {
  const checkPorts = [...write.checkPorts, ...read.checkPorts];
  const found = databaseListeners(all);
  const asksSame = (one: Listener): boolean => one.checkPorts.some((port) => checkPorts.includes(port));
  const databases = found.filter(asksSame).flatMap(({ servers }) => servers);
  const isAstray = ({ check, servers }: Listener): boolean =>
    passedBy(check) !== undefined &&
    !check.endsWith(' /') &&
    servers.every((one) => databases.some(({ host, port }) => host === one.host && port === one.port));
  return found.filter(
    (one) =>
      ![write.front, read.front].includes(one.front) &&
      one.check !== NO_HTTP_CHECK &&
      !/standby[-_]leader/.test(one.check) &&
      one.servers.some((server) => [...write.servers, ...read.servers].some((own) => isSameNode(server, own))) &&
      (write.check === NO_HTTP_CHECK || asksSame(one) || isAstray(one)),
  );
}

/** What a port is meant for. Its name tells that where its check is wrong. */
export function useOf({ check, front, back }: Listener): keyof WriteAndReadListeners {
  const names = [front.name, back.name];
  const isNamed = names.some((name) => WRITE_NAME.test(name)) && !names.some((name) => READ_NAME.test(name));
  return acceptsLeaderOnly(check) || isNamed ? 'write' : 'read';
}

/**
 * As `writeAndReadListeners`, for a file that may be broken: by `mode http`, or by a check that is missing or that the
 * leader fails. Null: no port leads to databases.
 */
export function intendedListeners(
  all: readonly ConfigSection[],
  ports: readonly number[],
): WriteAndReadListeners | null {
  const working = writeAndReadListeners(all);
  const found = databaseListeners(all, ports);
  const isForReads = ({ check, back }: Listener): boolean =>
    passedBy(check) === 'replicas' || READ_NAME.test(back.name);
  const write =
    writeListenersOf(all)[0] ??
    found.find(({ check }) => acceptsLeaderOnly(check)) ??
    found.find((one) => !isForReads(one)) ??
    found[0] ??
    allListeners(all).find(({ check }) => /primary|master|leader|read-write/.test(check));
  if (!write || (write.back === working?.write.back && working.read !== working.write)) return working;
  const isUnread = ({ checked }: Listener): boolean => hasUnreadCheck(checked, all);
  const sharesNode = ({ servers }: Listener): boolean =>
    servers.some((one) =>
      write.servers.some((own) => isSameNode(one, own) && (one.port === own.port || ports.includes(one.port ?? 0))),
    );
  return {
    write,
    read: found.find((one) => one.back !== write.back && isForReads(one) && sharesNode(one) && !isUnread(one)) ?? write,
  };
}

/** The same for the file of a stack. `import` has chosen them and given them their names, and that choice holds. */
export const listenersOfStack = cacheByFile((all: readonly ConfigSection[]): WriteAndReadListeners | null => {
  const [write, read] = [STACK_NAMES.write, STACK_NAMES.read].map((name) => {
    const back = backendNamed(name, all);
    const fronts = all.filter((one) => boundPorts(one).length > 0);
    const front = fronts.find((one) => one.name === name) ?? fronts.find((one) => usualBackend(one, all) === back);
    return front && back && listenerAt(front, all, back);
  });
  return write ? { write, read: read ?? write } : writeAndReadListeners(all);
});
