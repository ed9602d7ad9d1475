import { UsageError } from '../../../../core/errors.js';
import { servesDatabase } from './collect.js';
import { isIP } from 'node:net';
import { LOOPBACK, parseEndpoints } from '../../../deployment/addresses.js';
import { variablesOf } from '../../../deployment/env-file.js';
import type { StackSource } from '../../../deployment/from-stack.js';
import type { Loading, ParsedFiles } from '../../../deployment/load.js';
import type { TwinPart } from '../../../deployment/program-kind.js';
import { Findings, Section } from '../../../deployment/section.js';
import { findLaunches, type Source } from '../../../deployment/source.js';
import { settingsForRelease } from '../../../deployment/versions.js';
import type { Program } from '../../../topology/programs/program.js';
import { readDynamicConfig } from '../../patroni/dynamic-config.js';
import { bootstrapConfig, valueAt } from '../../patroni/node-config.js';
import type { Mapping } from '../../patroni/values.js';
import { portsOfPooler } from '../../pgbouncer/deployment/source.js';
import { hasFirstAddress } from '../../vip/deployment/take-programs.js';
import { type Bind, bindsOf, withBinds } from './binds.js';
import { type ImportedProxies, type ProxySources, importProxies } from './proxies.js';
import { parseHaproxyFiles, type HaproxyReading } from './source.js';

export type ParsedHaproxy = ProxySources;

export interface HaproxyDeployment {
  /** OLD PATH */
  twin: TwinPart;
}

export function parseHaproxyLaunches(
  source: Source,
  _findings: Findings,
  { patroni, pgbouncer }: Omit<ParsedFiles, 'haproxy'>,
): Promise<ParsedHaproxy> {
  const { hosts, via, cluster, releases, refusesBroken } = source;
  const [launch] = findLaunches(source, 'haproxy').filter(({ host, files }) => !host || servesDatabase(files));
  if (!launch && via?.length)
    throw new UsageError('expected the files of an HAProxy with --via, got none', {
      hint: 'In a twin, --via chooses among the ports of HAProxy. Add --haproxy FILE, or its host to --ssh.',
    });
  const haproxy =
    launch &&
    parseHaproxyFiles(launch.files, variablesOf(launch.env), {
      via,
      pooler: pgbouncer.map(portsOfPooler)[0],
      keepsBroken: !refusesBroken,
      release: launch.release ?? releases?.haproxy,
      knowsVariables: hosts !== undefined || launch.env.length > 0,
      ...readingFor(patroni.nodes, cluster?.config ?? patroni.shown?.values),
    });
  return Promise.resolve({
    haproxy: haproxy && { ...haproxy, hasNamesakes: hosts !== undefined },
    poolers: pgbouncer,
    via,
  });
}

export interface ResolvedServers extends ImportedProxies {
  binds: readonly Bind[];
  nodeCount: number;
  knowsNodes: boolean;
}

export function resolveServers({
  source,
  parsed,
  nodes,
  findings,
}: Omit<Loading, 'servers' | 'etcd' | 'patroni' | 'hosts' | 'virtualIp' | 'haproxy' | 'pgbouncer'>): ResolvedServers {
  const { haproxy } = parsed.haproxy;
  const proxies = importProxies(parsed.haproxy, { ...nodes, isComplete: source.cluster !== undefined });
  findings.changes.push(...proxies.changes);
  const knowsNodes = source.cluster !== undefined || haproxy !== undefined || nodes.files.size > 1;
  const nodeCount = knowsNodes
    ? nodes.members.count
    : nodes.topology.services.filter(({ role }) => role === 'patroni').length;
  const binds = haproxy
    ? bindsOf({ source: haproxy, text: proxies.parts.haproxy, lineNumbers: proxies.haproxyLines })
    : [];
  return { ...proxies, binds, knowsNodes, nodeCount };
}

export function resolveHaproxy(loading: Omit<Loading, 'haproxy' | 'pgbouncer'>): HaproxyDeployment {
  const { parsed, nodes, servers, patroni, virtualIp, hosts, findings } = loading;
  const haproxy = parsed.haproxy.haproxy && {
    source: parsed.haproxy.haproxy,
    text: patroni.haproxyText ?? servers.parts.haproxy,
  };
  const { binds } = servers;
  const movers = virtualIp.twin.programs ?? [];
  const holders = movers.filter(hasFirstAddress);
  const [pooler] = parsed.pgbouncer.map(portsOfPooler);
  const settings = settingsForRelease(nodes.releases);
  if (!haproxy) return { twin: {} };
  const own = binds.filter(({ use }) => use === 'write');
  const isBehindPooler =
    pooler?.upstreamPorts.includes(haproxy.source.write.port) &&
    !haproxy.source.write.servers.some(({ port }) => port === pooler.port || port === haproxy.source.write.port);
  // vip-manager's address leads to the leader without a proxy.
  const isApart =
    movers.every(({ program }) => program !== 'keepalived') &&
    holders.length > 0 &&
    own.length > 0 &&
    own.every(({ host }) => isIP(host) !== 0 && host !== LOOPBACK && !hosts.vipAt(host));
  if (isApart)
    findings.assume(
      'way of clients',
      'the virtual IP, at which HAProxy does not listen; leave out --vip-manager for HAProxy',
    );
  const where = hostsOfHaproxy(isApart ? [] : movers.filter(({ program }) => program === movers[0]?.program), loading);
  const programs = where.map((host): Program => ({ program: 'haproxy', host }));
  if (holders.length === 0 || isApart || isBehindPooler || haproxy.text === undefined)
    return { twin: { programs, settings, ...(haproxy.text !== undefined && { haproxy: haproxy.text }) } };
  if (own.some(({ host }) => hosts.vipAt(host)))
    findings.assume(
      'net.ipv4.ip_nonlocal_bind',
      '1, without which HAProxy does not start on a host that lacks the address',
    );
  return { twin: { programs, settings, haproxy: withBinds(haproxy.text, binds, hosts, where[0] ?? '') } };
}

function hostsOfHaproxy(
  holders: readonly Program[],
  { source: { hosts: facts }, hosts, findings }: Pick<Loading, 'source' | 'hosts' | 'findings'>,
): string[] {
  const beside = holders.map(({ host }) => host);
  if (facts) {
    const read = [...facts.keepalived, ...facts.vipManager].flatMap(({ onHost }) =>
      onHost ? hosts.reached(onHost) : [],
    );
    const found = facts.proxies.map(({ host }) => hosts.reached(host));
    const hasOneBeside = found.some((host) => beside.includes(host));
    return [...new Set([...found, ...beside.filter((host) => hasOneBeside && !read.includes(host))])];
  }
  if (beside.length > 0)
    findings.assume('hosts of HAProxy', 'each host that can have the virtual IP, with the same file');
  return beside.length > 0 ? [...new Set(beside)] : [hosts.addProxy()];
}

/** Without any dynamic configuration, a check for the standby leader is believed. */
function readingFor(nodes: readonly Section[], current: Mapping | undefined): HaproxyReading {
  const dynamic =
    current ?? nodes.map(({ values }) => bootstrapConfig(values)).find((one) => Object.keys(one).length > 0);
  const listens = nodes.flatMap(({ values }) => parseEndpoints(valueAt(values, ['postgresql', 'listen'])));
  return {
    isStandbyCluster: !dynamic || Boolean(readDynamicConfig(dynamic).standby_cluster),
    postgresPorts: listens.flatMap(({ port }) => port ?? []),
  };
}

export function readStackHaproxy({ stack }: StackSource): HaproxyDeployment {
  return { twin: stack };
}
