import { UsageError } from '../../../core/errors.js';
import { isIP } from 'node:net';
import { LOOPBACK, parseHost } from '../../../cluster/source/addresses.js';
import type { Instance } from '../../deployment.js';
import type { Setting } from '../../../cluster/source/edit.js';
import { openDeployedFiles } from '../../../cluster/source/file-system.js';
import type { StackSource } from '../../from-stack.js';
import type { Loading } from '../../load.js';
import type { Sourced } from '../../../cluster/source/origin.js';
import type { Launch } from '../../../cluster/source/source.js';
import { settingsForRelease } from '../../versions.js';
import { hostOfStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { isTruthy } from '../../../cluster/components/patroni/values.js';
import { portsOfPooler } from '../pgbouncer/source.js';
import type { SettingOverrides } from '../../../cluster/components/settings.js';
import type { VipController } from '../vip/load.js';
import { readStackFile, type PortName } from '../../../cluster/components/haproxy/edit-file.js';
import {
  isTransparent,
  listBinds,
  NONLOCAL_BIND,
  resolveBinds,
  type Bind,
  type BindSite,
  type ResolvedBind,
} from './binds.js';
import { fileLineOf, shortPlace } from './files.js';
import type { PlacedProxy } from './lines.js';
import type { HaproxyPlan } from './plan.js';
import { planProxy, type PlannedProxy } from './proxies.js';
import type { ProxyFile } from './proxy-ports.js';

export interface HaproxyConfig extends ProxyFile {
  placed?: PlacedProxy | undefined;
  binds: readonly ResolvedBind[];
}

export type HaproxyInstance = Instance<HaproxyConfig>;

export interface HaproxyDeployment {
  instances: HaproxyInstance[];
  /** The hosts on which a stack file has a balancer that no file describes. */
  withoutFile?: string[];
  /** The node that the only file points to, where HAProxy is assumed to have a host of its own. */
  likelyNode?: string | undefined;
  /** What makes the twin's release behave as the user's. */
  settings?: SettingOverrides;
}

export interface ResolvedServers {
  proxies: (PlannedProxy & { launch: Launch; binds: Bind[] })[];
  /** That of the first proxy. */
  plan: HaproxyPlan | undefined;
  /** Those of all proxies. The ports for writes come first. */
  binds: readonly Bind[];
  nodeCount: number;
  knowsNodes: boolean;
}

type Surroundings = Omit<Loading, 'haproxy' | 'pgbouncer'>;
type Placement = ResolvedServers['proxies'][number] & { host: Sourced<string>; isCopy?: boolean };

export function resolveServers({
  source,
  parsed,
  nodes,
  findings,
}: Pick<Loading, 'source' | 'parsed' | 'nodes' | 'findings'>): ResolvedServers {
  const proxies = parsed.haproxy.proxies.map(({ launch, source: own }) => {
    const { changes, ...planned } = planProxy(own, parsed.pgbouncer, {
      ...nodes,
      isComplete: source.isComplete || source.cluster !== undefined,
    });
    findings.changes.push(...changes);
    return { ...planned, launch, binds: own.hasUnreadCheck ? [] : listBinds(own, planned.plan) };
  });
  const isCounted = source.isComplete || source.cluster !== undefined || proxies.length > 0 || nodes.files.size > 1;
  const knowsNodes = isCounted || source.nodeCount !== undefined;
  const usualCount = nodes.topology.services.filter(({ role }) => role === 'patroni').length;
  const nodeCount = source.nodeCount ?? (isCounted ? nodes.members.count : usualCount);
  // The answers get their error from the comparison with the whole table.
  if (nodeCount < nodes.members.count && !source.stated?.hosts)
    throw new UsageError(`expected --nodes of at least ${nodes.members.count}, as the files name, got ${nodeCount}`, {
      code: 'NODE_COUNT',
      advises: ['--nodes'],
    });
  const binds = proxies
    .flatMap((one) => one.binds)
    .toSorted((a, b) => Number(b.use === 'write') - Number(a.use === 'write'));
  return { proxies, plan: proxies[0]?.plan, binds, knowsNodes, nodeCount: Math.max(nodeCount, nodes.members.count) };
}

export function resolveHaproxy(loading: Surroundings): HaproxyDeployment {
  const {
    parsed,
    nodes,
    servers,
    patroni,

    hosts,
    findings,
  } = loading;
  const { controllers } = loading.virtualIp;
  const write = parsed.haproxy.haproxy?.write;
  if (!write) return { instances: [] };
  const [pooler] = parsed.pgbouncer.map(portsOfPooler);
  const isBehindPooler =
    pooler?.upstreamPorts.includes(write.port) &&
    !write.servers.some(({ port }) => port === pooler.port || port === write.port);
  const addresses = servers.binds.flatMap(({ use, host }) => (use === 'write' ? host : []));
  const hasAddress = controllers.some((one) => one.hasAddress);
  // vip-manager's address leads to the leader without a proxy.
  const isApart =
    hasAddress &&
    controllers.every(({ program }) => program !== 'keepalived') &&
    addresses.length > 0 &&
    addresses.every((host) => isIP(host) !== 0 && host !== LOOPBACK && !hosts.vipAt(host));
  if (isApart)
    findings.assume(
      'client route',
      "the virtual IP, at which HAProxy does not listen; leave out vip-manager's file to test HAProxy",
      { kind: 'guess', guess: 'route' },
    );
  const entrance: BindSite['entrance'] = isBehindPooler ? 'pooler' : hasAddress && !isApart ? 'virtual-ip' : 'direct';
  for (const { source, binds } of entrance === 'virtual-ip' ? servers.proxies : []) {
    const bind = binds.find((one) => one.use && hosts.vipAt(one.host) && !isTransparent(one));
    if (bind && controllers.some((one) => one.allowsNonlocalBind === undefined))
      findings.changes.push({ at: shortPlace(source, bind.line), ...NONLOCAL_BIND });
  }
  const demandsTls = (node: string): boolean => {
    const restapi = (nodes.files.get(node) ?? [...nodes.files.values()][0])?.values['restapi'];
    return isTruthy(valueAt(restapi, ['certfile'])) || valueAt(restapi, ['listen']) === undefined;
  };
  const all = placeProxies(
    isApart ? [] : controllers.filter(({ program }) => program === controllers[0]?.program),
    loading,
  );
  const instances = all.map(({ launch, host, isCopy = false, ...proxy }): HaproxyInstance => {
    const owner = all.find((one) => one.launch === launch && !one.isCopy)?.host ?? host;
    const isStated = owner.origin.kind === 'stated' && hosts.nodes.includes(owner.value);
    const binds = resolveBinds(proxy.binds, { hosts, owner: owner.value, isStated, entrance });
    for (const { host: address, line, use } of isCopy ? [] : proxy.binds)
      if (use && !hosts.vipAt(address) && (hosts.at(address) ?? host.value) === host.value)
        hosts.network.graph.claim({ host: host.value, address, kind: 'bound', at: shortPlace(proxy.source, line) });
    const placed = { ...proxy, binds, demandsTls: patroni.tls.includes('rest') ? demandsTls : undefined };
    const locate = (line: number): Setting => ({ of: 'line', program: 'haproxy', ...fileLineOf(proxy.source, line) });
    return { host, launch, isCopy, config: { file: proxy.source, placed, binds, locate } };
  });
  return { instances, likelyNode: noteLikelyNode(all, loading), settings: settingsForRelease(nodes.releases) };
}

/** Returns the node on whose host a lone file seems to run: it lies in its folder, or has its address as its own. */
function noteLikelyNode([only, second]: readonly Placement[], { hosts, findings }: Surroundings): string | undefined {
  if (!only || second || only.host.origin.kind !== 'assumption' || hosts.network.isTrial) return undefined;
  const isLocalServer = ({ host }: { host: string }): boolean => parseHost(host) === LOOPBACK;
  const node = [
    ...only.binds.map(({ host }) => hosts.at(host)),
    ...only.source.write.servers.filter(isLocalServer).map(({ name }) => hosts.namedIn(name)),
    hosts.namedByPath(only.launch.files[0]?.path ?? ''),
  ].find((host) => host !== undefined && hosts.nodes.includes(host));
  if (node === undefined || hosts.nodes.includes(only.host.value)) return undefined;
  findings.assume('host of HAProxy', 'one of its own, although its file points to a node', {
    kind: 'guess',
    guess: 'haproxy',
  });
  return node;
}

/** A host of the virtual IP whose programs no source lists is assumed to have the HAProxy of its peers. */
function placeProxies(
  holders: readonly VipController[],
  { source, servers: { proxies }, hosts, findings }: Surroundings,
): Placement[] {
  const beside = [...new Set(holders.map(({ host }) => host))];
  const assume = (value: string): Sourced<string> => ({
    value,
    origin: { kind: 'assumption', subject: 'the hosts of HAProxy', assumed: value, option: '--ssh HOST' },
  });
  const isLoose = proxies.every(({ launch }) => !launch.host);
  const stated = proxies[0] && hosts.listStated(proxies[0].launch);
  const placed: Placement[] =
    isLoose && proxies.length === 1 && !stated
      ? proxies.map((one) => ({ ...one, host: assume(beside[0] ?? hosts.addProxy()) }))
      : hosts.place(proxies, {
          signs: [
            ({ binds }) => binds.map(({ host }) => (hosts.vipAt(host) ? undefined : hosts.at(host))).find(Boolean),
          ],
          guess: (_proxy, taken) => beside.find((host) => !taken.includes(host)),
        });
  const [first] = placed;
  if (stated && first) {
    const others = stated.filter((value) => !placed.some(({ host }) => host.value === value));
    return [
      ...placed,
      ...others.map((value): Placement => ({ ...first, host: { value, origin: { kind: 'answer' } }, isCopy: true })),
    ];
  }
  const model = placed.find(({ host }) => beside.includes(host.value));
  const isListed = (host: string): boolean =>
    source.isComplete || (!isLoose && holders.some((one) => one.host === host && !one.isCopy));
  const lacking = beside.filter((host) => !isListed(host) && !placed.some((one) => one.host.value === host));
  if (!model || lacking.length === 0) return placed;
  findings.assume('hosts of HAProxy', 'each host that can have the virtual IP, with the same file', {
    kind: 'guess',
    guess: 'haproxy',
    option: '--haproxy FILE',
  });
  return [...placed, ...lacking.map((host) => ({ ...model, host: assume(host), isCopy: true }))];
}

export function readStackHaproxy({ stack, locate }: StackSource): HaproxyDeployment {
  const listed = [...(stack.programs ?? []).entries()].filter(([, { program }]) => program === 'haproxy');
  const programs = listed.length > 0 ? listed : [[0, { host: 'proxy1', file: undefined }] as const];
  const instances = programs.flatMap(([index, { host, file: own }]): HaproxyInstance[] => {
    const text = own ?? stack.haproxy ?? '';
    const file = readStackFile(text);
    if (!file) return [];
    const { path = '', line: start = 0 } =
      locate(own === undefined ? ['haproxy'] : ['programs', String(index), 'file']) ?? {};
    const binds = listBinds(file).map((bind) => ({
      ...bind,
      at: hostOfStandIn(bind.host) ?? (bind.host === LOOPBACK ? 'loopback' : 'all'),
      twinHost: bind.host,
    }));
    return [
      {
        host: { value: host, origin: { kind: 'stated' } },
        launch: { program: 'haproxy', files: [{ path, text }], env: [], fileSystem: openDeployedFiles([]) },
        isCopy: false,
        config: { file, binds, locate: (line) => ({ of: 'line', program: 'haproxy', path, line: start + line }) },
      },
    ];
  });
  return { instances, withoutFile: instances.length > 0 ? [] : listed.map(([, { host }]) => host) };
}

/** Returns the instances that a setting or an edit is about. One whose check cannot be read is never judged. */
export function findInstances(
  { instances }: HaproxyDeployment,
  { hosts }: Pick<PortName, 'hosts'> = {},
): HaproxyInstance[] {
  return instances.filter(
    ({ host, config }) => !config.placed?.source.hasUnreadCheck && (hosts?.includes(host.value) ?? true),
  );
}
