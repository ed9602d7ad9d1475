import { DCS_OF_PODS, findDcs } from '../../../cluster/components/dcs-models.js';
import { parameterOf } from '../../../cluster/components/pgbouncer/config-file.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { LOOPBACK } from '../../../cluster/source/addresses.js';
import type { Change, GuessSubject } from '../../../cluster/topology/changes.js';
import type { ClusterTable, RouteHop, TableHost, TableRoute } from '../../../cluster/topology/cluster-table.js';
import { listProgramsOnMachine } from '../../../cluster/topology/layout.js';
import { findSite, listSites } from '../../../cluster/topology/layout-sites.js';
import type { Topology } from '../../../cluster/topology/topology.js';
import { nameMember } from '../../../core/node-names.js';
import type { Deployment, Host } from '../../deployment.js';
import { findInventoryAddress } from '../../programs/patroni/layout/coverage.js';
import { findSourceHost } from '../../shared-machines.js';
import type { ImportedStack } from '../import-stack.js';
import { VIRTUAL_IP_KEY } from '../../../cluster/source/stated-cluster.js';
import type { HostFacts } from '../../../cluster/source/host-facts.js';

/** What the table is made of. A stack file has no `imported`, and so none of the user's names but those of the nodes. */
interface Understood {
  deployment: Deployment;
  imported?: ImportedStack | undefined;
  topology: Topology;
  changes: readonly Change[];
  nameNode: (node: string) => string;
}

type Aliases = NonNullable<ClusterTable['aliases']>;

export function tabulateImport(imported: ImportedStack): ClusterTable {
  const { deployment, stack, members } = imported;
  const table = tabulate({
    deployment,
    imported,
    topology: deployment.nodes.topology,
    changes: stack.changes ?? [],
    nameNode: (node) => nameMember(node, members),
  });
  const services = imported.source.hosts?.services;
  return services ? showPods(table, services) : table;
}

/** The twin has etcd and a list of nodes, where the user's pods have the API of Kubernetes and its Services. */
function showPods(table: ClusterTable, { write, read }: NonNullable<HostFacts['services']>): ClusterTable {
  const pods = table.hosts.filter(({ programs }) => programs.some(({ program }) => program === 'patroni'));
  const hosts = [...pods, { name: 'DCS', programs: [{ program: DCS_OF_PODS, id: 'dcs1' }] }];
  if (!write || !read) return { ...table, hosts, writes: { ...table.writes, isGuess: true } };
  const through = ({ name, port }: typeof write): RouteHop[] => [{ program: `Service ${name}`, port }];
  const reads: TableRoute = { hops: through(read), to: read.name === write.name ? 'leader' : 'replicas' };
  return { hosts, writes: { hops: through(write), to: 'leader' }, reads };
}

export function tabulate(understood: Understood): ClusterTable {
  const { hosts, patroni } = understood.deployment;
  const machines = Map.groupBy(
    hosts.flatMap(({ programs }) => programs),
    ({ host }) => listProgramsOnMachine(host, patroni.layout)[0],
  );
  const rows = [...machines.values()].map((programs) => tabulateHost(programs, understood));
  const named = numberNamesakes(rows);
  const aliases = understood.imported ? listAliases(named, understood.imported) : [];
  return { hosts: named, ...(aliases[0] && { aliases }), ...tabulateRoutes(understood) };
}

/** Returns the name that the table has for the host of a stand-in. */
export function findHostName(hosts: readonly TableHost[], id: string): string {
  const host = hosts.find(({ programs }) => programs.some((one) => one.id === id));
  return host?.name ?? (id.startsWith('vip') ? VIRTUAL_IP_KEY : id);
}

/** The addresses of the answers, and those that would close the open edges. */
function listAliases(hosts: readonly TableHost[], { source, deployment }: ImportedStack): Aliases {
  const stated = Object.entries(source.stated?.addresses ?? {}).flatMap(([host, values]) =>
    values.map((value) => ({ host, value })),
  );
  const proposed = deployment.openEdges.flatMap(({ to, address: value }) =>
    to.map((id) => ({ host: findHostName(hosts, id), value, isGuess: true as const })),
  );
  return [...new Map([...stated, ...proposed].map((one) => [`${one.host} ${one.value}`, one])).values()];
}

/** Two nodes may have one name by mistake, and the answers need a key for each host. */
function numberNamesakes(hosts: readonly TableHost[]): TableHost[] {
  return hosts.map((host, index) => {
    const earlier = hosts.slice(0, index).filter(({ name }) => name === host.name).length;
    return earlier === 0 ? host : { ...host, name: `${host.name}-${earlier + 1}` };
  });
}

function tabulateHost(placed: Host['programs'], understood: Understood): TableHost {
  const { topology, nameNode, imported } = understood;
  const ids = placed.map(({ host }) => host);
  const dcs = findDcs(topology.services)?.model.name ?? 'dcs';
  const known = nameHost(ids, understood);
  const name = known ?? ids[0]?.replace('dcs', dcs) ?? '';
  const programs = placed.map(({ program, host }): TableHost['programs'][number] => ({
    program: program === 'dcs' ? dcs : program,
    id: host,
    ...(program === 'patroni' && nameNode(host) !== name && { member: nameNode(host) }),
    ...(isGuessed({ program, host }, ids, understood) && { isGuess: true }),
  }));
  const machine = imported?.deployment.nodes.network.machines.find(({ node }) => ids.includes(node));
  const isStated = imported?.source.stated?.addresses?.[name] !== undefined;
  const guessed = !isStated && machine && hasGuess(understood, 'addresses') && findInventoryAddress(machine);
  const address = guessed && { value: guessed, isGuess: true as const };
  const isGuess = programs.every((one) => one.isGuess) && (known === undefined || !ids[0]?.startsWith('dcs'));
  const site = findSite(listSites(understood.deployment.patroni.layout), ids[0]);
  return {
    name,
    ...(isGuess && { isGuess }),
    ...(address && { address }),
    ...(site !== undefined && { site }),
    programs,
  };
}

/** Undefined where neither a file nor an answer has a name or an address for it. */
function nameHost(ids: readonly string[], { imported, nameNode }: Understood): string | undefined {
  const [first = ''] = ids;
  const stated = imported?.deployment.statedHosts?.names.get(first);
  if (stated !== undefined) return stated;
  const nodes = ids.filter((id) => id.startsWith('patroni'));
  const address = imported?.legend?.names[first];
  const host = imported && address !== undefined ? findSourceHost(imported.source, address) : undefined;
  if (host?.machine) return host.machine.name;
  const isOneNode = new Set(nodes).size === 1;
  if (isOneNode) return nameNode(first);
  return host?.name ?? address ?? imported?.deployment.hostLabels.get(first) ?? (nodes[0] && nameNode(first));
}

function hasGuess({ changes }: Understood, subject: GuessSubject): boolean {
  return changes.some(({ guess }) => guess === subject);
}

/** Whether a given file names a member of the DCS. That of a node without a file is only like the first node's. */
export function isNamedMember(member: string, { legend, deployment }: ImportedStack): boolean {
  const address = legend?.names[member];
  if (address !== LOOPBACK) return address !== undefined;
  const beside = listProgramsOnMachine(member, deployment.patroni.layout);
  return legend?.names['dcs1'] === LOOPBACK || beside.some((node) => deployment.nodes.files.has(node));
}

/** `ids` are the stand-ins on its host. */
function isGuessed({ program, host }: Host['programs'][number], ids: readonly string[], from: Understood): boolean {
  const { deployment, imported } = from;
  if (imported?.deployment.statedHosts?.list(program).length) return false;
  if (program === 'patroni') return hasGuess(from, 'nodes') && host !== 'patroni1';
  if (program === 'dcs') {
    const isBeside = ids.some((id) => id.startsWith('patroni'));
    // Of a single member, the guess is that there is no other.
    const isKnown = deployment.dcsSize !== 1 && (imported ? isNamedMember(host, imported) : isBeside);
    if (hasGuess(from, 'dcs-members') && !isKnown) return true;
    const isPlaced = isBeside || (imported && findSourceHost(imported.source, imported.legend?.names[host] ?? ''));
    return !isPlaced && hasGuess(from, 'dcs-hosts');
  }
  if (!imported) return hasGuess(from, program);
  const { haproxy, pgbouncer, virtualIp } = deployment;
  const instances = [
    ...haproxy.instances,
    ...pgbouncer.instances,
    ...virtualIp.keepalived,
    ...virtualIp.vipManager,
  ].filter(({ launch }) => launch.program === program);
  // A lone file tells this host, but not that there is no other.
  if (instances.length === 1 && hasGuess(from, program)) return true;
  const instance = instances.find((one) => one.host.value === host);
  return (instance?.host.origin.kind ?? 'assumption') === 'assumption';
}

function tabulateRoutes(understood: Understood): Pick<ClusterTable, 'writes' | 'reads'> {
  const { clientPath, haproxy, pgbouncer } = understood.deployment;
  const { movers, proxies, atAddress, isPooled, upstream } = clientPath;
  const { write, read } = haproxy.instances[0]?.config.file ?? {};
  const { statements = [], entries = [] } = pgbouncer.instances[0]?.config ?? {};
  const written = Number(parameterOf(statements, 'listen_port')?.value ?? USUAL_PORTS.pgbouncer);
  const pooler: RouteHop = { program: 'pgbouncer', ...(Number.isInteger(written) && { port: written }) };
  const entry = entries.find(({ use }) => use === 'write');
  const isPastProxy = entry?.port === USUAL_PORTS.postgres && upstream?.some((host) => host.startsWith('patroni'));
  const listHops = (port: number | undefined, isThroughPooler: boolean): RouteHop[] => {
    const hasProxy = proxies.length > 0 && !(isThroughPooler && isPastProxy);
    const hops: RouteHop[] = [
      ...(isThroughPooler ? [pooler] : []),
      ...(hasProxy ? [{ program: 'haproxy', ...(Number.isInteger(port) && { port }) }] : []),
      ...(isPooled || (!upstream && atAddress === pooler.program) ? [pooler] : []),
    ];
    const index = hops.findIndex(({ program }) => program === atAddress);
    return movers[0] ? hops.toSpliced(index < 0 ? hops.length : index, 0, { program: movers[0].program }) : hops;
  };
  const isOpen = understood.changes.some(({ guess, affects }) => guess === 'edges' && affects === 'way');
  const mark = (isOpen || hasGuess(understood, 'route') || hasGuess(understood, 'entry')) && { isGuess: true as const };
  const writes: TableRoute = { hops: listHops(write?.port, upstream !== undefined), to: 'leader', ...mark };
  if (writes.hops.length === 0) return { writes, reads: { ...writes, to: 'any node' } };
  if (!read || read.back === write?.back) return { writes, reads: writes };
  const isThroughPooler = upstream !== undefined && entries.some(({ use }) => use === 'read');
  return { writes, reads: { hops: listHops(read.port, isThroughPooler), to: 'replicas', ...mark } };
}
