import { boundPorts, type Listener } from '../../../cluster/components/haproxy/listeners.js';
import { isSocketDirectory, type Database } from '../../../cluster/components/pgbouncer/config-file.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { MOVERS, type Program, type ProgramName } from '../../../cluster/topology/programs/program.js';
import type { HaproxyPlan } from '../haproxy/plan.js';
import type { HaproxySource } from '../haproxy/source.js';
import { isLocal, isSameHost, parseHost } from '../../../cluster/source/addresses.js';
import type { Hosts } from '../../hosts.js';
import type { Network } from '../../network.js';
import type { PlacedServer } from '../haproxy/servers.js';
import type { Members } from '../../members.js';
import type { PgbouncerSource } from './source.js';
import { VIRTUAL_IP_KEY } from '../../../cluster/source/stated-cluster.js';

/** Which entries of a pgbouncer.ini the load takes, where they lead, and what follows for the host of PgBouncer. */

export interface Surroundings {
  haproxy: HaproxySource | undefined;
  plan: HaproxyPlan | undefined;
  network: Network;
  members: Pick<Members, 'find'>;
  hosts?: Hosts;
}

/** The host of the program that has the file. */
export const OWN = 'own';

export const FOR_MAINTENANCE = /^(postgres|template[01]|pgbouncer)$/;
export const FOR_READS = /(^|[_.-])(ro|reads?|read_?only|replicas?|standby|slave)\d*$/i;

export function serversOf({ plan }: Surroundings): PlacedServer[] {
  return [...(plan?.servers.values() ?? [])].flat();
}

/** OWN, or the stand-in for an address; undefined where no file has it. */
export function hostAt(written: string, around: Surroundings): string | undefined {
  const { network, members } = around;
  const host = parseHost(written);
  if (isSocketDirectory(written) || (host !== undefined && isLocal(host))) return OWN;
  const known = Object.entries(network.standIns.names).find(
    ([name, address]) => /^(vip|proxy|dcs)\d$/.test(name) && isSameHost(parseHost(address) ?? address, host ?? written),
  )?.[0];
  if (known?.startsWith('vip')) return known;
  if (network.listStatedOwners(written).includes(VIRTUAL_IP_KEY)) return 'vip1';
  // A node whose file has placeholders is known only by its server.
  const served = serversOf(around).find((one) => one.host === written && one.node.startsWith('patroni'))?.node;
  return (
    network.named(host ?? written)[0]?.node ??
    members.find({ name: written, host: written }) ??
    served ??
    known ??
    around.hosts?.at(written)
  );
}

/** The port of HAProxy that an entry connects to, if any. HAProxy may have the port that PostgreSQL has on the nodes. */
export function listenerAt({ hosts, port }: Database, around: Surroundings): Listener | undefined {
  const { write, read, others = [] } = around.haproxy ?? {};
  const found = hosts.map((host) => hostAt(host, around) ?? '');
  const isPooled = serversOf(around).some(({ reaches }) => reaches === 'pooler');
  const isOnNode = (host: string): boolean => host.startsWith('patroni') || (host === OWN && isPooled);
  const isPostgres = found.every((host) => isOnNode(host) && portAt(host, port, around) === 'postgres');
  if (isPostgres || hosts.some(isSocketDirectory)) return undefined;
  return [write, read, ...others].find((one) => one && boundPorts(one.front).includes(port));
}

/** What a node has at a port. Where its file does not tell, PostgreSQL has any port but that of an HAProxy. */
export function portAt(node: string, port: number, around: Surroundings): 'postgres' | 'closed' {
  const { network, haproxy } = around;
  const machine = network.machines.find((one) => one.node === node && one.file) ?? network.machines[0];
  const machines = network.isTrial ? network.machines : machine ? [machine] : [];
  const found = machines.flatMap((one) => network.serviceAt(one, port, 'postgres') ?? []);
  // In a container, PostgreSQL may listen at another port than it announces.
  if (found.includes('postgres') || machine?.postgres.listens[0]?.port === port) return 'postgres';
  const proxied = haproxy ? haproxy.sections.flatMap(boundPorts) : [USUAL_PORTS.haproxy];
  return found.length > 0 || (port !== USUAL_PORTS.postgres && proxied.includes(port)) ? 'closed' : 'postgres';
}

/**
 * The entry that stands for the application's, and one that leads to HAProxy's port for reads. Once the file has a
 * host, a named entry at that host's own address goes before `*`.
 */
export function entriesOfLoad(
  { databases }: PgbouncerSource,
  around: Surroundings & { host?: string; owner?: string | undefined },
): { write: Database | undefined; read: Database | undefined } {
  const { haproxy } = around;
  const listNodes = ({ hosts }: Database): string[] =>
    hosts.flatMap((host) => hostAt(host, around) ?? []).filter((host) => host.startsWith('patroni'));
  const signs: ((one: Database) => boolean)[] = [
    ({ name }) => !FOR_MAINTENANCE.test(name),
    ({ name }) => !FOR_READS.test(name),
    (one) => (haproxy ? listenerAt(one, around) === haproxy.write : one.port === USUAL_PORTS.haproxy),
    ({ hosts }) => hosts.every((host) => hostAt(host, around) !== undefined),
    (one) => listNodes(one).every((node) => node === (around.owner ?? around.host)),
    ({ name }) => name !== '*',
    (one) => listNodes(one).length === 0,
  ];
  const [write] = signs.reduce((left, sign) => (left.some(sign) ? left.filter(sign) : left), databases);
  const isForReads = (one: Database): boolean =>
    one !== write && one.name !== '*' && haproxy?.read !== haproxy?.write && listenerAt(one, around) === haproxy?.read;
  return { write, read: databases.find(isForReads) };
}

/** Whether HAProxy's servers are this PgBouncer, or are meant to be. */
export function isBehindHaproxy(source: PgbouncerSource, around: Surroundings): boolean {
  const { write } = entriesOfLoad(source, around);
  const isInFront = write && (listenerAt(write, around) !== undefined || write.hosts.some(isNamedHaproxy));
  return !isInFront && serversOf(around).some(({ reaches }) => reaches === 'pooler');
}

export function isNamedHaproxy(host: string): boolean {
  return /^[^/]*haproxy/i.test(host);
}

export function hostsWith(programs: readonly Pick<Program, 'program' | 'host'>[], ...names: ProgramName[]): string[] {
  return [...new Set(programs.filter(({ program }) => names.includes(program)).map(({ host }) => host))];
}

/** The hosts that a single file is for, with the words for that guess. No host means one of its own. */
export function guessHosts(
  source: PgbouncerSource,
  around: Surroundings & { programs: readonly Program[]; nodes: readonly string[] },
): { hosts: readonly string[]; isBeside: boolean; where: string } {
  const { programs, nodes, haproxy } = around;
  const { write } = entriesOfLoad(source, around);
  const [targets = [OWN], listens = []] = [write?.hosts, source.listens.hosts].map((hosts) =>
    hosts?.map((host) => hostAt(host, around) ?? ''),
  );
  const movers = hostsWith(programs, ...MOVERS);
  const [target = ''] = targets;
  const isToOwn = targets.length === 1 && target === OWN;
  const isOneNode = targets.length === 1 && target.startsWith('patroni');
  const isCopy = isOneNode && (listens.includes(target) || (!haproxy && movers.includes(target)));
  const isToPostgres = !write || (!listenerAt(write, around) && portAt(target, write.port, around) === 'postgres');
  const isToBalancer = !haproxy && write?.port === USUAL_PORTS.haproxy;
  if (isBehindHaproxy(source, around) || ((isToOwn || isCopy) && (isToPostgres || (!haproxy && !isToBalancer))))
    return { hosts: nodes, isBeside: true, where: 'beside each node' };
  if (isToOwn && haproxy)
    return { hosts: hostsWith(programs, 'haproxy'), isBeside: false, where: 'on each host of HAProxy' };
  const isAtAddress = listens.some((host) => host.startsWith('vip')) || (!haproxy && !target.startsWith('vip'));
  if (isAtAddress && movers.length > 0)
    return { hosts: movers, isBeside: false, where: 'on each host that can have the virtual IP' };
  const named = listens.filter((host) => /^(patroni|proxy|dcs)/.test(host)).slice(0, 1);
  return {
    hosts: named,
    isBeside: false,
    where: named[0] ? 'on the host of its listen_addr' : 'on one host of its own',
  };
}
