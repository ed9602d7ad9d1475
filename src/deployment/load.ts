import { parseConsulAgents } from './programs/consul/load.js';
import { type ParsedEtcd, parseEtcdLaunches, resolveEtcd } from './programs/etcd/load.js';
import { type ResolvedServers, resolveHaproxy, resolveServers } from './programs/haproxy/load.js';
import { type ParsedHaproxy, parseHaproxyLaunches } from './programs/haproxy/parse.js';
import {
  type ParsedPatroni,
  type PlacedNodes,
  parsePatroniLaunches,
  placeNodes,
  resolvePatroni,
} from './programs/patroni/load.js';
import { type ParsedPgbouncer, parsePgbouncerLaunches, resolvePgbouncer } from './programs/pgbouncer/load.js';
import { type ParsedVirtualIp, parseVirtualIpLaunches, resolveVirtualIp } from './programs/vip/load.js';
import type { SettingOverrides } from '../cluster/components/settings.js';
import { assembleDeployment } from './assemble.js';
import type { Deployment, Programs } from './deployment.js';
import type { Edit } from '../cluster/source/edit.js';
import { Hosts } from './hosts.js';
import { PROGRAM_KINDS } from './registry.js';
import { Findings } from '../cluster/source/section.js';
import type { Source } from '../cluster/source/source.js';
import { resolveEdges, stateOwnAddresses } from './edges.js';
import type { OpenEdge } from './graph.js';
import { findSharedMachines, findSourceHost } from './shared-machines.js';
import { StatedHosts } from './stated-hosts.js';
import { placeInSites } from './sites.js';

/** What a step of `loadDeployment` may ask for, once an earlier step has added it. */
export interface Loading extends Programs {
  source: Source;
  findings: Findings;
  parsed: ParsedFiles;
  nodes: PlacedNodes;
  servers: ResolvedServers;
  hosts: Hosts;
  statedHosts?: StatedHosts | undefined;
}

/** A deployment with the texts that it was loaded from. */
export interface LoadedDeployment extends Deployment, Pick<Loading, 'parsed' | 'nodes' | 'statedHosts'> {
  /** The names that the paths of their files give to hosts: proxy1 is lb1. */
  hostLabels: ReadonlyMap<string, string>;
  openEdges: readonly OpenEdge[];
}

/** Each program's files, parsed once. */
export interface ParsedFiles {
  etcd: ParsedEtcd;
  consul: SettingOverrides;
  virtualIp: ParsedVirtualIp;
  patroni: ParsedPatroni;
  pgbouncer: ParsedPgbouncer;
  haproxy: ParsedHaproxy;
}

/** Parses a source's files, places each program on its host, and resolves their addresses. @throws UsageError */
export async function loadDeployment(source: Source, findings: Findings): Promise<LoadedDeployment> {
  const read = { source, findings, parsed: await parseFiles(source, findings) };
  const placed = { ...read, nodes: await placeNodes(read) };
  // HAProxy's servers tell of nodes whose files are not given.
  const statedHosts = source.stated?.hosts && new StatedHosts(source.stated.hosts);
  const served = { ...placed, servers: resolveServers(placed), statedHosts };
  statedHosts?.placeNodes(placed.nodes);
  stateOwnAddresses(served, findings);
  const withEtcd = { ...served, etcd: resolveEtcd(served) };
  const patroni = resolvePatroni(withEtcd);
  const withHosts = { ...withEtcd, patroni, hosts: new Hosts(placed.nodes.network, patroni.layout, statedHosts) };
  const withVirtualIp = { ...withHosts, virtualIp: resolveVirtualIp(withHosts) };
  const withHaproxy = { ...withVirtualIp, haproxy: resolveHaproxy(withVirtualIp) };
  const { etcd, virtualIp, haproxy, parsed, nodes } = withHaproxy;
  const programs = { patroni, etcd, virtualIp, haproxy, pgbouncer: resolvePgbouncer(withHaproxy) };
  const sharedMachines = findSharedMachines(source, programs, nodes.network, findings);
  if (sharedMachines) patroni.layout.sharedMachines = sharedMachines;
  const deployment = assembleDeployment(programs, etcd.members?.size);
  if (statedHosts) {
    const { layout } = patroni;
    const { movers, proxies, poolers } = deployment.clientPath;
    const { names } = nodes.network.standIns;
    const nameHost = (host: string): string | undefined =>
      findSourceHost(source, names[host] ?? '')?.name ?? names[host];
    statedHosts.placePrograms([...movers, ...proxies, ...poolers], layout, nameHost);
    const machines = [...(sharedMachines ?? []), ...statedHosts.listMachines(layout)];
    if (machines.length > 0) layout.sharedMachines = machines;
  }
  placeInSites(deployment, withHaproxy);
  const loaded = { ...deployment, parsed, nodes, statedHosts, hostLabels: withHosts.hosts.listLabels() };
  return { ...loaded, ...resolveEdges({ ...loaded, source }, findings) };
}

async function parseFiles(source: Source, findings: Findings): Promise<ParsedFiles> {
  const others = {
    etcd: await parseEtcdLaunches(source, findings),
    virtualIp: await parseVirtualIpLaunches(source, findings),
    patroni: await parsePatroniLaunches(source, findings),
    pgbouncer: await parsePgbouncerLaunches(source, findings),
  };
  const withConsul = { ...others, consul: parseConsulAgents(source, others.patroni.nodes, findings) };
  return { ...withConsul, haproxy: parseHaproxyLaunches(source, findings, withConsul) };
}

/** Returns the source with these fixes made in its texts. @throws UsageError */
export function editSource(source: Source, edits: readonly Edit[], deployment: LoadedDeployment): Source {
  return PROGRAM_KINDS.reduce((before, { edit }) => edit?.(before, edits, deployment) ?? before, source);
}
