import { formatHost, formatAnyOf } from '../../describe.js';
import type { Setting } from '../../../cluster/source/edit.js';
import type { Files } from '../../files.js';
import {
  describeAddress,
  describeHost,
  isDead,
  isFlaw,
  VIRTUAL_IP,
  type Call,
  type Flaw,
  type Listener,
  type FailureCase,
  type Stop,
} from '../../hop.js';
import { CLOSED_PORT } from '../../../cluster/topology/layout.js';
import type { Program } from '../../../cluster/topology/programs/program.js';
import { isSameHost } from '../../../cluster/topology/programs/way.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { acceptsLeaderOnly } from '../../../cluster/components/haproxy/health-check.js';
import { databaseListeners, useOf, type Listener as Section } from '../../../cluster/components/haproxy/listeners.js';
import { isTransparent, type ResolvedBind } from './binds.js';
import { findInstances, type HaproxyConfig } from './load.js';
import { listServers } from './proxy-ports.js';

type Bind = ResolvedBind & { section: Section; setting: Setting };

interface Proxy {
  host: string;
  config: HaproxyConfig;
  /** Those that lead to databases. The port for writes comes first. */
  binds: Bind[];
}

/**
 * HAProxy on each of its hosts. Checks and servers are judged for every port by their own rules, so a call goes on only
 * to the leader's server. A program without an instance is the twin's own, of which nothing is judged.
 */
export function haproxyListeners(files: Files, programs: readonly Program[]): Listener[] {
  const all = findInstances(files.deployment.haproxy).map(({ host, config }): Proxy => ({
    host: host.value,
    config,
    binds: listDatabaseBinds(config),
  }));
  const unjudged = programs.filter(({ host }) => !all.some((one) => one.host === host));
  return [
    ...all.map((proxy): Listener => ({
      program: 'haproxy',
      host: proxy.host,
      ports: all.flatMap(({ config }) => config.binds.map(({ twinPort }) => twinPort)),
      setting: proxy.binds[0]?.setting,
      take: (call, moment, connect) => take({ files, proxy, all }, call, moment, connect),
    })),
    ...unjudged.map(({ host }): Listener => ({
      program: 'haproxy',
      host,
      ports: [USUAL_PORTS.haproxy],
      setting: undefined,
      take: () => [],
    })),
  ];
}

function listDatabaseBinds({ file: { sections, write, read }, binds, locate }: HaproxyConfig): Bind[] {
  const ports = write.servers.flatMap(({ port }) => port ?? []);
  const others = databaseListeners(sections, ports).filter(
    ({ front }) => front !== write.front && front !== read.front,
  );
  return [...new Set([write, read, ...others])].flatMap((section) =>
    binds
      .filter(({ front }) => front === section.front)
      .map((bind) => ({ ...bind, section, setting: locate(bind.line) })),
  );
}

interface Hop {
  files: Files;
  proxy: Proxy;
  all: readonly Proxy[];
}

function take(hop: Hop, ...[call, moment, connect]: Parameters<Listener['take']>): Stop[] {
  const { files, proxy, all } = hop;
  const { to, at } = call;
  const { config, binds } = proxy;
  // The applications have one port for the virtual IP, whichever host has it.
  const port = typeof at === 'number' ? at : findUsualPort(to === VIRTUAL_IP ? all : [proxy], 'write');
  const atPort = binds.filter(({ twinPort }) => twinPort === port);
  const reached = reachedAt(to, atPort);
  const flaws =
    to === VIRTUAL_IP
      ? [...checkVirtualIp(hop, port), ...checkSysctl(hop)]
      : checkOwnAddress(hop, atPort, call, moment);
  if (!reached[0]) return flaws;
  const isForWrites = ({ section }: Bind): boolean => section === config.file.write || useOf(section) === 'write';
  const sharing = reached.find((one) => !isForWrites(one));
  if (sharing && reached.some(isForWrites)) return [...flaws, sharedPort(sharing)];
  const { section } = reached[0];
  if (sharing && !acceptsLeaderOnly(section.check)) return [{ end: 'for-reads', host: to, program: 'haproxy' }];
  const server = listServers(config, section.back).find(
    (one) => one.host === moment.leader.name && one.port !== CLOSED_PORT,
  );
  if (!server) return flaws;
  const stops = connect({ to: server.host, at: server.port ?? section.port }).map((stop): Stop => {
    if (isFlaw(stop) || stop.end !== 'closed') return stop;
    return {
      rule: 'write-servers',
      fact: `HAProxy forwards to PgBouncer's port on ${describeHost(files, stop.host)}, where none listens`,
      setting: config.locate(server.line),
      remedy: 'run PgBouncer at that port on each node that can become the leader',
    };
  });
  return [...flaws, ...stops];
}

/** Returns the port that most of these proxies have for that use. */
function findUsualPort(proxies: readonly Proxy[], use: Bind['use']): number | undefined {
  const ports = proxies.flatMap(({ binds }) => binds.find((one) => one.use === use)?.twinPort ?? []);
  const count = (port: number): number =>
    proxies.filter(({ binds }) => binds.some((one) => one.twinPort === port)).length;
  return ports.toSorted((a, b) => count(b) - count(a))[0];
}

/** The kernel prefers a socket with that very address. */
function reachedAt(to: string, binds: readonly Bind[]): Bind[] {
  const own = binds.filter(({ at }) => at === to);
  const any = binds.filter(({ at }) => at === 'all');
  return [own, any, to === VIRTUAL_IP ? [] : binds.slice(0, 1)].find((some) => some.length > 0) ?? [];
}

/** Checks every proxy whose host can take the virtual IP, whichever has it now. */
function checkVirtualIp({ files, proxy, all }: Hop, writePort: number | undefined): Flaw[] {
  const holders = all.filter((one) => files.way.movers.some(({ host }) => isSameHost(host, one.host, files.layout)));
  const ports = { writes: writePort, reads: findUsualPort(holders, 'read') };
  return Object.entries(ports).flatMap(([use, port]) => {
    const listBinds = ({ binds }: Proxy): Bind[] => binds.filter(({ twinPort }) => twinPort === port);
    const deaf = holders.filter((one) => reachedAt(VIRTUAL_IP, listBinds(one)).length === 0);
    // Readers may have another address.
    if (deaf.length === holders.length)
      return deaf
        .flatMap((one) => listBinds(one).slice(0, Number(use === 'writes')))
        .map((bind) => blameAddress(files, bind));
    const names = formatAnyOf(deaf.map(({ host }) => describeHost(files, host)));
    const effect = {
      title: `Not every HAProxy accepts ${use} at the virtual IP`,
      harm: `${use} fail while ${names} holds the virtual IP`,
      ...(use === 'reads' && { severity: 'outage' as const }),
    };
    return deaf.map((one) => {
      const [bind] = listBinds(one);
      const flaw = bind ? blameAddress(files, bind) : blamePort(files, one, port);
      const route = `the port for ${use} at ${describeAddress(files)}`;
      return { ...flaw, effect, route, mayWork: use === 'reads', isOfOtherHost: one !== proxy };
    });
  });
}

/** Finds the proxies that bind the virtual IP on a host whose kernel allows that only while it has the address. */
function checkSysctl({ files, all }: Hop): Flaw[] {
  const strict = files.deployment.virtualIp.controllers.filter((one) => one.allowsNonlocalBind === false);
  return all
    .filter(({ host }) => strict.some((one) => one.host === host))
    .flatMap(({ binds }) => binds.find((one) => one.at === VIRTUAL_IP && !isTransparent(one)) ?? [])
    .map(({ setting }) => ({
      rule: 'virtual-ip',
      fact: `HAProxy binds ${describeAddress(files)}, and ip_nonlocal_bind is 0`,
      setting,
      effect: {
        title: 'HAProxy starts only where the virtual IP is',
        harm: 'it does not start on a host that lacks the address',
      },
      remedy: describeSysctl(files),
      isScriptable: true,
    }));
}

/** Finds the bind that keeps a caller from the address of the proxy's host. */
function checkOwnAddress(
  { files, proxy, all }: Hop,
  binds: readonly Bind[],
  { from }: Call,
  moment: FailureCase,
): Flaw[] {
  const isRemote = from !== undefined && !isSameHost(from, proxy.host, files.layout);
  const [bind] = binds;
  const isStated = files.deployment.haproxy.instances.every(({ host }) => host.origin.kind === 'stated');
  if (!bind || !binds.every(({ at, isForeign }) => isForeign || (at === 'loopback' && isRemote && isStated))) return [];
  const where = bind.isForeign ? `the address of ${describeHost(files, bind.at)}` : 'the loopback';
  return [
    {
      rule: 'write-servers',
      fact: `the HAProxy on ${describeHost(files, proxy.host)} binds port ${bind.port} on ${where}`,
      setting: bind.setting,
      effect: { title: "HAProxy does not listen at its host's address", harm: 'no write gets through that proxy' },
      remedy: "give that `bind` its own host's address, and restart HAProxy there",
      mayWork:
        from === undefined &&
        all.some((one) => !one.binds[0]?.isForeign && !isDead(files, moment, one.host, 'haproxy')),
    },
  ];
}

function describeSysctl({ names }: Files): string {
  return `set \`net.${names[VIRTUAL_IP]?.includes(':') ? 'ipv6' : 'ipv4'}.ip_nonlocal_bind = 1\` on HAProxy's hosts, now and in sysctl.conf`;
}

/** A bind to all addresses would fail where PostgreSQL has the same port on that host. */
function blameAddress(files: Files, { at, host, port, setting }: Bind): Flaw {
  const address = formatHost(files.names[VIRTUAL_IP] ?? '<virtual IP>');
  return {
    rule: 'virtual-ip',
    fact: `HAProxy binds port ${port} on ${at === 'loopback' ? 'the loopback' : host}, and not on ${describeAddress(files)}`,
    setting,
    remedy: `${describeSysctl(files)}, add \`bind ${address}:${port}\` to that section, and reload HAProxy`,
  };
}

function blamePort(files: Files, { binds }: Proxy, port: number | undefined): Flaw {
  return {
    rule: 'virtual-ip',
    fact: `one HAProxy lacks port ${port}, which another has at ${describeAddress(files)}`,
    setting: binds[0]?.setting,
    remedy: 'give HAProxy the ports that your applications use on each host of the virtual IP, and reload it',
  };
}

/** HAProxy sets SO_REUSEPORT, so it starts, and the kernel deals out the connections. */
function sharedPort({ port, setting }: Bind): Flaw {
  return {
    rule: 'writes-to-replicas',
    fact: `a section for reads binds port ${port}, as that for writes does`,
    setting,
    effect: {
      title: "HAProxy's writes and reads share one port",
      harm: 'the kernel shares new sessions between them, so replicas get writes and refuse them',
    },
    remedy: 'give the section for reads a port of its own, reload HAProxy, and send the readers there',
  };
}
