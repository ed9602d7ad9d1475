import { decidedText } from '../../../cluster/source/addresses.js';
import type { Facts } from '../../../cluster/source/facts.js';
import { useOf } from '../../../cluster/components/haproxy/listeners.js';
import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { keepOnRoute } from './on-route.js';
import type { Hosts } from '../../hosts.js';
import type { Assumption } from '../../../cluster/source/origin.js';
import type { Findings, Section } from '../../../cluster/source/section.js';
import { MOVERS, type Program } from '../../../cluster/topology/programs/program.js';
import { parameterIn } from '../patroni/layout/context.js';
import { listOf } from '../../../cluster/components/patroni/node-config.js';
import { findMistakes } from './validate.js';
import { resolveListenHosts, resolveListenPort, resolveUpstream, type Site, type Upstream } from './addresses.js';
import type { Entry, Pooler, PoolerConfig } from './config.js';
import {
  entriesOfLoad,
  FOR_READS,
  guessHosts,
  hostAt,
  hostsWith,
  listenerAt,
  serversOf,
  type Surroundings,
} from './place.js';
import { formatPlace, type PgbouncerSource } from './source.js';
import type { Database } from '../../../cluster/components/pgbouncer/config-file.js';
import { hostOfStandIn } from '../../../cluster/topology/programs/stand-ins.js';
import { OWN_CREDENTIALS } from '../../../cluster/components/patroni/source/reasons.js';

interface Context extends Surroundings, Pick<Facts, 'entry'> {
  hosts: Hosts;
  /** The other programs of the client path, on their hosts. */
  programs: readonly Program[];
  nodeCount: number;
  dynamic: Section;
  isComplete: boolean;
  release: string | undefined;
  findings: Findings;
}

type Placed = Omit<Pooler, 'config'> & Pick<Site, 'source' | 'isBeside' | 'owner'>;

const UNREAD_INCLUDE: Assumption = {
  subject: 'the file that pgbouncer.ini includes',
  assumed: 'it changes no address',
  option: 'a copy beside pgbouncer.ini',
};

/** Places each PgBouncer on its host, and resolves its addresses. */
export function resolveInstances(sources: readonly PgbouncerSource[], context: Context): Pooler[] {
  const countAt = (port: number): number => sources.filter(({ listens }) => listens.port === port).length;
  const [commonPort = 0] = sources.map(({ listens }) => listens.port).toSorted((a, b) => countAt(b) - countAt(a));
  const placed = placeSources(
    sources.filter((one) => takesWrites(one, sources, context)),
    context,
  );
  const spareHost = findFreeHost(
    context,
    placed.map(({ host }) => host.value),
  );
  const all = placed.map(({ host, launch, isCopy, source, isBeside, owner }) => {
    const { value, origin } = host;
    const sockets = findSocketDirectories(value, context);
    const isPlaced = origin.kind === 'stated';
    const config = resolveConfig(
      { ...context, source, isBeside, owner, host: value, isPlaced, spareHost, commonPort, sockets },
      context,
    );
    return { host, launch, isCopy, config, source };
  });
  const kept = keepOnRoute(all, context);
  const haveSameText = new Set(kept.map(({ source }) => source.text)).size === 1;
  const instances = kept.map(({ host, launch, isCopy, config }) => {
    if (host.origin.kind === 'assumption' && !haveSameText) config.restsOn ??= host.origin;
    return { host, launch, isCopy, config };
  });
  if (instances[0]) noteAssumptions(instances[0].config, context);
  return instances;
}

/** Leaves out a PgBouncer that leads to the port for reads, if another one does not. */
function takesWrites(source: PgbouncerSource, all: readonly PgbouncerSource[], context: Context): boolean {
  const { haproxy, programs } = context;
  const findUse = (one: PgbouncerSource): string | undefined => {
    const { write } = entriesOfLoad(one, context);
    if (!haproxy) return { [USUAL_PORTS.haproxy]: 'write', [USUAL_PORTS.haproxy + 1]: 'read' }[write?.port ?? 0];
    const listener = write && listenerAt(write, context);
    return listener && (listener === haproxy.write ? 'write' : useOf(listener));
  };
  if (findUse(source) !== 'read' || all.every((one) => findUse(one) === 'read')) return true;
  // A virtual IP sends the same clients to either host, so there the port is a mistake.
  const isTwin = all.some((one) => findUse(one) === 'write' && one.listens.port === source.listens.port);
  if (isTwin && hostsWith(programs, ...MOVERS).length > 1) return true;
  context.findings.changes.push({
    at: formatPlace(source, 1),
    was: 'a further PgBouncer',
    why: "left out: it leads to HAProxy's port for reads, which the load uses directly",
    kind: 'left-out',
    affects: 'reads',
    name: 'pgbouncer-for-reads',
    otherRoute: 'a further PgBouncer',
  });
  return false;
}

function resolveConfig(site: Site, context: Context): PoolerConfig {
  const { source, isBeside } = site;
  const { statements, lines, launch } = source;
  const { write, read } = entriesOfLoad(source, site);
  const entries = source.databases.map((one): Entry => {
    const isAside =
      FOR_READS.test(one.name) || context.hosts.namedIn(one.name) || !one.hosts.some((host) => hostAt(host, site));
    const use = one === write ? 'write' : one === read ? 'read' : isAside ? 'aside' : 'other';
    const upstream = resolveUpstream(one, site);
    if (use === 'write' || use === 'read') reportEntry(one, upstream, use, site);
    return { ...one, ...upstream, use };
  });
  const release = launch.release ?? context.release;
  return {
    ...{ statements, lines, entries, isBeside, release },
    listens: { ...source.listens, ...resolveListenHosts(site), port: resolveListenPort(site) },
    mistakes: findMistakes(statements, release),
    allowsNonlocalBind: context.hosts.allowsNonlocalBind(site.host),
    restsOn: statements.some(({ kind, section }) => kind === 'include' && section !== 'users')
      ? UNREAD_INCLUDE
      : undefined,
  };
}

/** Reports what an entry of the load dials, unless it has a question already or surely leads nowhere. */
function reportEntry(entry: Database, { hosts, fate }: Upstream, use: 'write' | 'read', site: Site): void {
  for (const [index, address] of entry.hosts.entries()) {
    const host = hostOfStandIn(hosts[index] ?? hosts[0] ?? '');
    const isCopy = site.owner !== undefined && site.owner !== site.host;
    if (host === undefined || host.startsWith('nobody') || fate?.kind === 'assumed' || isCopy) continue;
    const [at, affects] = [formatPlace(site.source, entry.line), use === 'write' ? 'way' : 'reads'] as const;
    site.network.graph.dial({ address, service: 'upstream', to: [host], was: entry.name, at, affects });
  }
}

/** Each given file is one host's own. Only a host without a file gets a copy. */
function placeSources(sources: readonly PgbouncerSource[], context: Context): Placed[] {
  const { hosts, network, nodeCount, findings } = context;
  const nodes = Array.from({ length: nodeCount }, (_one, index) => `patroni${index + 1}`);
  const items = sources.map((source) => ({
    source,
    launch: source.launch,
    ...guessHosts(source, { ...context, nodes }),
  }));
  type Item = (typeof items)[number];
  const findNamed = (written: readonly string[] = []): string | undefined =>
    written.map((one) => hostAt(one, context)).find((one) => /^(patroni|proxy|dcs)/.test(one ?? ''));
  const signs = [
    ({ source }: Item) => findNamed(source.listens.hosts),
    ({ source, isBeside }: Item) => (isBeside ? findNamed(entriesOfLoad(source, context).write?.hosts) : undefined),
  ];
  const guess = (item: Item, taken: readonly string[]): string =>
    item.hosts.find((one) => !taken.includes(one)) ?? findFreeHost(context, taken);
  const all = hosts.place(items, { signs, guess }).map((one) => {
    // A container of its own stands on the node that HAProxy reaches through it.
    const served = serversOf(context).find(({ host, node }) => host === one.launch.host?.name && nodes.includes(node));
    const value = nodes.includes(one.host.value) ? one.host.value : (served?.node ?? one.host.value);
    return {
      ...one,
      host: { ...one.host, value },
      isBeside: one.isBeside && nodes.includes(value),
      isCopy: false,
      owner: undefined,
    };
  });
  const given = all.filter((one) => isFirstOnHost(one, all, findings));
  const model = given.find(({ isBeside }) => isBeside) ?? given[0];
  const stated = model && hosts.listStated(model.launch);
  // A project lists all hosts of its own programs, but not those of a file that is given beside it.
  const isOpen = !model?.launch.host && (stated !== undefined || model?.isBeside);
  if (!model || (context.isComplete && !isOpen)) return given;
  const isUnread = (node: string): boolean => !network.machines.some((one) => one.node === node && one.onHost);
  const wanted = stated ?? (model.launch.host ? nodes.filter((node) => model.isBeside && isUnread(node)) : model.hosts);
  const isTaken = (host: string): boolean => given.some((one) => one.host.value === host);
  const copies = (stated || model.isBeside || given.length === 1 ? wanted : [])
    .filter((host) => !isTaken(host))
    .map((value): Placed => {
      const origin = {
        kind: 'assumption',
        subject: "PgBouncer's other files",
        assumed: 'like the first',
        option: '--pgbouncer FILE',
      } as const;
      return {
        ...model,
        host: { value, origin: stated ? { kind: 'answer' } : origin },
        isCopy: true,
        owner: model.host.value,
      };
    });
  const placed = [
    ...given.map((one) => (one === model && copies[0] ? { ...one, owner: one.host.value } : one)),
    ...copies,
  ];
  // One file on a node may be that node's copy of a file that all nodes have.
  const isLoneOnNode = placed.length === 1 && !model.launch.host && !stated && nodes.includes(model.host.value);
  if (isLoneOnNode || placed.some(({ host }) => host.origin.kind === 'assumption'))
    findings.assume("PgBouncer's hosts", model.where, { kind: 'guess', guess: 'pgbouncer', option: '--ssh HOSTS' });
  return model.launch.host
    ? placed
    : placed.toSorted((a, b) => wanted.indexOf(a.host.value) - wanted.indexOf(b.host.value));
}

/** The twin has one PgBouncer on a host. Several processes may share a port, with files that differ only in paths. */
function isFirstOnHost(pooler: Placed, all: readonly Placed[], findings: Findings): boolean {
  const first = all.find(({ host }) => host.value === pooler.host.value) ?? pooler;
  if (first === pooler) return true;
  const summarise = ({ source: { listens, databases } }: Placed): string =>
    JSON.stringify([listens.hosts, listens.port, databases.map(({ name, hosts, port }) => [name, hosts, port])]);
  findings.changes.push({
    at: formatPlace(pooler.source, 1),
    was: 'a further PgBouncer on its host',
    why: 'left out: the twin has only the first',
    ...(summarise(first) === summarise(pooler)
      ? { kind: 'sizing' }
      : { kind: 'unread', affects: 'way', name: 'second-pgbouncer' }),
  });
  return false;
}

function findFreeHost({ programs, network }: Context, placed: readonly string[]): string {
  const taken = [...Object.keys(network.standIns.names), ...programs.map(({ host }) => host), ...placed];
  let number = 1;
  while (taken.includes(`proxy${number}`)) number += 1;
  return `proxy${number}`;
}

/** A relative directory lies in the data directory, whose path PgBouncer would name in full. */
function findSocketDirectories(host: string, { network, dynamic }: Context): string[] | undefined {
  const file = [network.machines.find(({ node }) => node === host), ...network.machines].find((one) => one?.file)?.file;
  const written = parameterIn({ file, dynamic }, 'unix_socket_directories');
  const data = decidedText(file?.section('postgresql').values['data_dir']);
  const directories = listOf(written?.value).map((one) =>
    /^[/@]/.test(one) ? decidedText(one) : data && `${data}/${one}`,
  );
  return written && directories.every((one) => one !== undefined) ? directories : undefined;
}

function noteAssumptions(config: PoolerConfig, context: Context): void {
  const { haproxy, plan, programs, findings } = context;
  const { entries, isBeside } = config;
  const write = entries.find(({ use }) => use === 'write');
  const logins = "its files of users and rules admit the application's user with its password";
  findings.assume("PgBouncer's logins", logins, OWN_CREDENTIALS);
  if (
    entries.some(
      ({ use, hosts, port }) => use !== 'read' && (hosts.join() !== write?.hosts.join() || port !== write.port),
    )
  )
    findings.assume("the application's database", `PgBouncer's entry ${write?.name}; no drill takes another`, {
      kind: 'data',
      routine: false,
    });
  const servers = haproxy && (plan?.servers.get(haproxy.write.back) ?? serversOf(context));
  const whole = { at: formatPlace(config, 1), was: 'PgBouncer' };
  findings.changes.push({ ...whole, why: "added: the harness's account in the admin console", kind: 'monitoring' });
  if (isBeside && servers?.every(({ reaches }) => reaches !== 'pooler' && reaches !== 'closed'))
    findings.changes.push({
      ...whole,
      why: "kept, but in no drill: HAProxy's port for writes bypasses it",
      kind: 'unused',
    });
  if (isBeside && hostsWith(programs, 'haproxy', ...MOVERS).length === 0) {
    const why = "kept, but in no drill: no file says how applications find the leader's PgBouncer";
    findings.changes.push({
      ...whole,
      why,
      kind: 'left-out',
      affects: 'way',
      name: 'pgbouncer',
      option: '--haproxy FILE',
    });
  }
}
