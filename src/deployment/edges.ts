import { isIP } from 'node:net';
import { CLUSTER_OPTION } from '../cluster/source/facts.js';
import { VIRTUAL_IP_KEY } from '../cluster/source/stated-cluster.js';
import { programsOnHostOf } from '../cluster/topology/layout.js';
import type { OpenEdge } from './graph.js';
import type { LoadedDeployment, Loading } from './load.js';
import { findInventoryAddress, INVENTED } from './programs/patroni/layout/coverage.js';
import { findSourceHost } from './shared-machines.js';
import type { Findings } from '../cluster/source/section.js';
import type { Deployment } from './deployment.js';
import { admitProxies } from './proxy-logins.js';
import { nameMember } from '../core/node-names.js';

/** Gives the hosts the addresses of the user's answers, and notes the edges that stay open. */

/** The name by which `--accept` takes all open edges to be as we propose. */
const OPEN_EDGE = 'server-address';

/** A stack file keeps these words, so they have no address. */
const ROLES: Readonly<Record<string, string>> = { dcs: 'the DCS', proxy: "the proxy's host", vip: 'the virtual IP' };

type Edges = Pick<LoadedDeployment, 'openEdges' | 'proxyLogins'>;
type Placed = Pick<Loading, 'source' | 'nodes' | 'statedHosts'> & Partial<Pick<LoadedDeployment, 'hostLabels'>>;

/** Returns all names by which the answers may know the host of a stand-in. */
export function listHostNames(host: string, { source, nodes, statedHosts, hostLabels }: Placed): string[] {
  const address = nodes.network.standIns.names[host];
  return [
    host === 'vip1' ? VIRTUAL_IP_KEY : host,
    statedHosts?.names.get(host),
    nodes.members.list().find(({ node }) => node === host)?.name,
    hostLabels?.get(host),
    address,
    address && findSourceHost(source, address)?.name,
  ].filter((name) => name !== undefined);
}

function listStatedAddresses(host: string, placed: Placed): string[] {
  const names = listHostNames(host, placed);
  return Object.entries(placed.source.stated?.addresses ?? {}).flatMap(([name, all]) =>
    names.includes(name) ? all : [],
  );
}

/** Ansible may reach a host at another address than the one that its facts would tell, which pg_hba has to admit. */
export function stateOwnAddresses(placed: Placed, findings: Findings): void {
  const { machines } = placed.nodes.network;
  for (const machine of machines) {
    const stated = listStatedAddresses(machine.node, placed).filter((one) => isIP(one) !== 0);
    const isReplaced = (one: string): boolean => !!stated[0] && INVENTED.test(one) && !!findInventoryAddress(machine);
    machine.addresses = [...new Set([...machine.addresses.filter((one) => !isReplaced(one)), ...stated])];
  }
  if (machines.some(findInventoryAddress))
    findings.assume("the hosts' own addresses", 'pg_hba admits them; the inventory only tells where Ansible connects', {
      kind: 'guess',
      guess: 'addresses',
    });
}

export function resolveEdges(loading: Placed & Deployment, findings: Findings): Edges {
  const { source, patroni } = loading;
  const { graph, standIns } = loading.nodes.network;
  const isRunning = source.hosts !== undefined;
  for (const [host, address] of Object.entries(standIns.names).filter(([name]) =>
    /^(patroni|dcs|proxy|vip)\d$/.test(name),
  )) {
    const known = graph.listAddresses(host);
    if (!known.some(({ kind }) => kind === 'declared')) graph.declare(host, findSourceHost(source, address), isRunning);
    // A host without a file is known only by the first line that dials it.
    if (known.every(({ kind }) => kind === 'name')) graph.claim({ host, address, kind: 'announced' });
  }
  for (const [host, address] of loading.hostLabels ?? []) graph.claim({ host, address, kind: 'name' });
  const listBeside = (host: string): readonly string[] => programsOnHostOf(host, patroni.layout);
  const listStated = (host: string): string[] => listBeside(host).flatMap((one) => listStatedAddresses(one, loading));
  const listNodes = (host: string): string[] => listBeside(host).filter((one) => one.startsWith('patroni'));
  // A running cluster has shown that its members reach the DCS and each other.
  const isShown = ({ affects }: OpenEdge): boolean =>
    !!source.cluster && (affects === 'dcs' || affects === 'promotion');
  const { admitted, unknown } = admitProxies(loading, loading.nodes.network, listStated);
  const openEdges = [...graph.listOpenEdges({ listNodes, listStated }).filter((one) => !isShown(one)), ...unknown];
  const members = loading.nodes.members.list();
  for (const { at, was, to, affects } of openEdges) {
    const hosts = new Set(to.map((host) => ROLES[host.replace(/\d+$/, '')] ?? nameMember(host, members)));
    const why = `assumed: its address leads to ${[...hosts].join(' or ')}`;
    const option = isRunning ? {} : { option: CLUSTER_OPTION };
    findings.changes.push({ at, was, why, kind: 'assumed', affects, name: OPEN_EDGE, guess: 'edges', ...option });
  }
  return { openEdges, proxyLogins: admitted };
}
