import { sectionsOf, valuesOf } from '../config-file.js';
import { acceptsLeaderOnly } from '../health-check.js';
import {
  boundPorts,
  databaseListeners,
  listenersOfStack,
  useOf,
  type Listener as Section,
} from '../listeners.js';
import { splitAddress } from '../servers.js';
import { USUAL_PORTS } from '../../usual-ports.js';
import { CLOSED_PORT } from '../../../topology/layout.js';
import type { Program } from '../../../topology/programs/program.js';
import { hostOfStandIn } from '../../../topology/programs/stand-ins.js';
import { formatHost } from '../../../deployment/describe.js';
import type { Setting } from '../../../deployment/edit.js';
import type { Files } from '../../../deployment/files.js';
import { describeAddress, describeHost, isFlaw, VIRTUAL_IP, type Flaw, type Listener, type Stop } from '../../../deployment/hop.js';

interface Bind {
  section: Section;
  /** A stand-in, `loopback` or `all`. */
  host: string;
  port: number;
  setting: Setting;
}

/**
 * HAProxy on each of its hosts. Checks and servers are judged for every port by their own rules, so a call goes on only
 * to the leader's server.
 */
export function haproxyListeners(files: Files, proxies: readonly Program[]): Listener[] {
  const sections = sectionsOf(files.stack.haproxy ?? '');
  const write = listenersOfStack(sections)?.write;
  const others = databaseListeners(sections).filter(({ front }) => front !== write?.front);
  const binds = write ? [write, ...others].flatMap(bindsOf) : [];
  const take: Listener['take'] = ({ to, at }, { leader }, connect) => {
    if (!write) return [];
    const atPort = binds.filter(({ port }) => port === (typeof at === 'number' ? at : write.port));
    const reached = reachedAt(to, atPort);
    if (!reached[0]) return atPort[0] ? [unbound(files, atPort[0])] : [];
    const isForWrites = ({ section }: Bind): boolean => section === write || useOf(section) === 'write';
    const sharing = reached.find((one) => !isForWrites(one));
    if (sharing && reached.some(isForWrites)) return [sharedPort(sharing)];
    const { section } = reached[0];
    if (sharing && !acceptsLeaderOnly(section.check)) return [{ end: 'for-reads', host: to, program: 'haproxy' }];
    const server = section.servers.find(({ host, port }) => host === leader.name && port !== CLOSED_PORT);
    if (!server) return [];
    return connect({ to: leader.name, at: server.port ?? section.port }).map((stop): Stop => {
      if (isFlaw(stop) || stop.end !== 'closed') return stop;
      return {
        rule: 'write-servers',
        fact: `HAProxy leads to PgBouncer's port on ${describeHost(files, stop.host)}, where none listens`,
        setting: { of: 'layout', path: `haproxy:${server.line}` },
        remedy: 'run PgBouncer at that port on each node that may lead',
      };
    });
  };
  const ports = write ? sections.flatMap(boundPorts) : [USUAL_PORTS.haproxy];
  return proxies.map(({ host }) => ({ program: 'haproxy', host, ports, setting: binds[0]?.setting, take }));
}

function bindsOf(section: Section): Bind[] {
  return section.front.lines.flatMap((line) =>
    valuesOf([{ ...section.front, lines: [line] }], 'bind').flatMap(([list = '']) =>
      list.split(',').flatMap((address): Bind[] => {
        const { host, port } = splitAddress(address);
        const where = hostOfStandIn(host) ?? (/^(127\.|localhost$|::1$)/.test(host) ? 'loopback' : 'all');
        return port ? [{ section, host: where, port, setting: { of: 'layout', path: `haproxy:${line.number}` } }] : [];
      }),
    ),
  );
}

/** The kernel prefers a socket with that very address. One file stands for those of all hosts, each with its own address. */
function reachedAt(to: string, binds: readonly Bind[]): Bind[] {
  const own = binds.filter(({ host }) => host === to);
  const any = binds.filter(({ host }) => host === 'all');
  return [own, any, to === VIRTUAL_IP ? [] : binds.slice(0, 1)].find((some) => some.length > 0) ?? [];
}

/** A bind to all addresses would fail where PostgreSQL has the same port on that host. */
function unbound(files: Files, { host, port, setting }: Bind): Flaw {
  const where = host === 'loopback' ? 'the loopback' : (files.names[host] ?? host);
  const address = files.names[VIRTUAL_IP] ?? '<virtual IP>';
  const family = address.includes(':') ? 'ipv6' : 'ipv4';
  return {
    rule: 'virtual-ip',
    fact: `HAProxy binds port ${port} on ${where}, and not on ${describeAddress(files)}`,
    setting,
    remedy: `set \`net.${family}.ip_nonlocal_bind = 1\` on HAProxy's hosts, now and in sysctl.conf, add \`bind ${formatHost(address)}:${port}\` to that section, and reload HAProxy`,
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
