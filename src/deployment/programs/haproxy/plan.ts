import { after, valuesOf, type ConfigSection } from '../../../cluster/components/haproxy/config-file.js';
import {
  boundPorts,
  isOfCluster,
  otherName,
  STACK_NAMES,
  type Listener,
} from '../../../cluster/components/haproxy/listeners.js';
import { checkedBy, serversOf, splitAddress, type Server } from '../../../cluster/components/haproxy/servers.js';
import { usualBackend } from '../../../cluster/components/haproxy/usual-backend.js';
import { MOST_NODES } from '../../../cluster/topology/custom-parts.js';
import { refusalAt, type HaproxySource } from './source.js';
import type { Network } from '../../network.js';
import { learnAddresses, nodeAt, placeServers, type PlacedServer } from './servers.js';
import type { PoolerPorts } from '../../../cluster/components/haproxy/source/choice.js';
import { keyOf, type Members } from '../../members.js';
import { shortPlace } from './files.js';
import { findDnsName } from '../../../cluster/components/patroni/source/dns-name.js';

/** What the sections of a haproxy.cfg are in the stack. */
export interface HaproxyPlan {
  /** The servers that are members, each with its node. */
  servers: Map<ConfigSection, PlacedServer[]>;
  /** The sections of other services. */
  foreign: Set<ConfigSection>;
  /** Only those that change. */
  names: Map<ConfigSection, string>;
  /** For each section, the stack's port for each of its own. */
  ports: Map<ConfigSection, Map<number, number>>;
}

interface Cluster {
  members: Members;
  /** Whether `members` has all of them already; otherwise the file's servers are added to it. */
  isComplete: boolean;
  network: Network;
  poolers: readonly PoolerPorts[];
}

/** @throws UsageError `IMPORT_HAPROXY` for more servers than a stack has nodes. */
export function planHaproxy(source: HaproxySource, cluster: Cluster): HaproxyPlan {
  const servers = memberServers(source, cluster);
  learnAddresses(servers.get(source.write.back) ?? [], cluster.network);
  reportServers(source, servers, cluster.network);
  const extra = [...servers.values()].flat().find(({ node }) => node === `patroni${MOST_NODES + 1}`);
  if (extra) {
    const hint = "Add the URL of Patroni's REST API, which knows the members, or import a copy with fewer servers.";
    const expected = `at most ${MOST_NODES} nodes from server and server-template`;
    throw refusalAt(source, extra.line, extra.name, { expected, hint });
  }
  const foreign = foreignSections(source.sections, servers);
  return { servers, foreign, names: namesOf(source), ports: portsOf(source) };
}

/** Reports what the ports of the load dial. For writes, a server that is surely nobody's is a mistake, and no question. */
function reportServers(source: HaproxySource, servers: HaproxyPlan['servers'], network: Network): void {
  const { write, read } = source;
  // Patroni itself registers these names: TAG.SCOPE.service.consul.
  const registered = network.machines.flatMap(({ file }) => findDnsName(file?.values)?.replace(/^\w+\./, '') ?? []);
  for (const back of new Set([write.back, read.back])) {
    const affects = back === write.back ? 'way' : 'reads';
    for (const { name, host, options, line, node, meant, reaches } of servers.get(back) ?? []) {
      if ((affects === 'way' && !node.startsWith('patroni')) || registered.some((one) => host.endsWith(one))) continue;
      const to = [node.startsWith('patroni') ? node : meant];
      const dial = { to, was: `server ${name}`, at: shortPlace(source, line), affects } as const;
      network.graph.dial({ ...dial, address: host, service: reaches ?? 'postgres' });
      network.graph.dial({ ...dial, address: after(options, 'addr') ?? '', service: 'rest' });
    }
  }
}

function memberServers(
  { sections, write, read, others }: HaproxySource,
  { members, isComplete, network, poolers }: Cluster,
): HaproxyPlan['servers'] {
  const asking = [
    ...[write, read, ...others].map(({ back }) => back),
    ...sections.filter((one) => isOfCluster(one, write, sections)),
  ];
  const ours = new Set(asking.flatMap((one) => [one, checkedBy(one, sections)]));
  const known = [...ours].map((one) => serversOf(one, sections));
  const sure = known.flatMap((servers) =>
    servers.flatMap((server): [string, string][] => {
      const node = nodeAt(server, servers, network);
      return node === undefined ? [] : [[keyOf(server), node]];
    }),
  );
  // A single file without a name has made no member yet.
  const unnamed = known.flat().find((server) => members.count === 0 && keyOf(server) === sure[0]?.[0]);
  if (unnamed) members.add(unnamed);
  const nodes = members.propose(known, isComplete, sure);
  const entries = sections.map((section) => {
    const found = serversOf(section, sections).flatMap((server) => {
      // A section with a check of another kind may lead to the same databases.
      const same = ours.has(section)
        ? server
        : known.flat().find(({ host, port }) => host === server.host && port === server.port);
      const node = same && nodes.get(keyOf(same));
      return node === undefined
        ? []
        : [{ ...server, ...portOfClient(server, section, [write, read, ...others]), node }];
    });
    return [section, placeServers(found, network, poolers)] as const;
  });
  return new Map(entries.filter(([, found]) => found.length > 0));
}

/** HAProxy connects to a server without a port at the port that the client came to. */
function portOfClient(
  { line, host }: Server,
  section: ConfigSection,
  listeners: readonly Listener[],
): Partial<PlacedServer> {
  const hasNoPort = section.lines.find(({ number }) => number === line)?.words[2] === host;
  return hasNoPort ? { hasNoPort, port: listeners.find(({ back }) => back === section)?.port } : {};
}

function foreignSections(all: readonly ConfigSection[], servers: HaproxyPlan['servers']): Set<ConfigSection> {
  const isForeign = (section: ConfigSection) => {
    const back = section.kind === 'defaults' ? undefined : usualBackend(section, all);
    return back !== undefined && !servers.has(section) && !servers.has(back) && serversOf(back, all).length > 0;
  };
  const kept = new Set(all.filter((section) => !isForeign(section)));
  // HAProxy does not start without a section that another one names. The loop also visits those that it adds.
  for (const { lines } of kept) {
    const text = lines.map(({ words }) => words.join(' ')).join('\n');
    const named = [...text.matchAll(/(?:_backend |\btable |\btrack |\()([\w.:-]+)/g)].map(([, name]) => name);
    for (const section of all) if (named.includes(section.name)) kept.add(section);
  }
  return new Set(all.filter((section) => !kept.has(section)));
}

function namesOf({ sections, write, read }: HaproxySource): HaproxyPlan['names'] {
  const inTheWay = sections.filter(({ kind, name }) => kind !== 'defaults' && otherName(name) !== name);
  const names = new Map(inTheWay.map((section) => [section, otherName(section.name)]));
  for (const [{ front, back }, name] of [
    [read, STACK_NAMES.read],
    [write, STACK_NAMES.write],
  ] as const) {
    names.set(back, name);
    // A `listen` cannot share its name.
    if (front.kind === 'frontend' && back.kind === 'backend') names.set(front, name);
  }
  return names;
}

/**
 * Sections may have the same port on different addresses. In the container they would share its clients, as only those
 * on one address do on the user's host.
 */
function portsOf({ sections, write, read }: HaproxySource): HaproxyPlan['ports'] {
  const written = new Set(sections.flatMap(boundPorts));
  const taken = new Map<string, number>();
  const assign = (section: ConfigSection, port: number): [number, number] => {
    const hosts = valuesOf([section], 'bind')
      .flatMap(([list = '']) => list.split(',').map(splitAddress))
      .flatMap((one) => (one.port === port ? one.host.replace(/^(\*|0\.0\.0\.0)$/, '') : []));
    const key = `${hosts.toSorted().join()}:${port}`;
    let free = port;
    while ([...taken.values()].includes(free) || (free !== port && written.has(free))) free += 1;
    if (!taken.has(key)) taken.set(key, free);
    return [port, taken.get(key) ?? free];
  };
  const ordered = [...new Set([write.front, read.front, ...sections])];
  return new Map(ordered.map((one) => [one, new Map([...new Set(boundPorts(one))].map((port) => assign(one, port)))]));
}
