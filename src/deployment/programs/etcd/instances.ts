import type { Change } from '../../../cluster/topology/changes.js';
import { isSince } from '../../../cluster/components/patroni/versions.js';
import { MOST_NODES } from '../../../cluster/topology/custom-parts.js';
import {
  flagOf,
  intendedFlag,
  isWhole,
  settingOf,
  textOf,
  withFlag,
} from '../../../cluster/topology/programs/etcd/file.js';
import { EtcdMember } from '../../../cluster/topology/programs/etcd/member.js';
import type { Instance } from '../../deployment.js';
import { isSameHost, LOOPBACK, type Endpoint } from '../../../cluster/source/addresses.js';
import { listedMembers, USUAL_SIZE, type DeclaredDcs } from '../patroni/layout/dcs-members.js';
import type { Network } from '../../network.js';
import { placeholderIn } from '../../../cluster/source/placeholders.js';
import type { Findings } from '../../../cluster/source/section.js';
import type { Launch } from '../../../cluster/source/source.js';
import { asNewCluster } from './first-start.js';
import {
  clientPortsOf,
  findMembers,
  hasJoined,
  hasPeers,
  memberAt,
  urlsOf,
  type MemberSource,
  type UsersMember,
} from './members.js';
import { askForValue, placeOf, TIMERS, type EtcdSource, type Written } from './source.js';
import { SPECIFIER, takesUrls, Translator } from './stand-ins.js';
import type { Graph } from '../../graph.js';

/** What is known of the user's etcd. */
interface EtcdSources {
  sources: readonly MemberSource[];
  isComplete: boolean;
  /** As the DCS itself lists them. */
  real: readonly Endpoint[] | undefined;
  release: string | undefined;
}

interface PlacedMembers {
  declared: DeclaredDcs | undefined;
  /** For a DCS of that many members. Empty where no file says more than the stack's settings do. */
  listInstances: (size: number | undefined) => Instance<EtcdMember>[];
}

/** Finds the members of the user's etcd, and resolves the addresses in their files. */
export function placeMembers(
  { sources, real, release, isComplete }: EtcdSources,
  network: Network,
  findings: Findings,
): PlacedMembers {
  const isSame = (one: string, other: string): boolean =>
    isSameHost(one, other) ||
    (one !== LOOPBACK && network.named(one).some((machine) => network.named(other).includes(machine)));
  const listed = { members: real ?? listedMembers(network), isReal: real !== undefined, isSame, isComplete };
  const whole = sources.filter(isWhole);
  const members = findMembers(whole.length > 0 ? whole : sources, listed).slice(0, MOST_NODES);
  const used =
    whole.length > 0 && members.length > 0 ? members.flatMap(({ source }) => (source ? [source] : [])) : sources;
  for (const [first] of sources.filter((one) => !used.includes(one)))
    if (first)
      findings.changes.push({
        at: placeOf(first),
        was: 'the whole file',
        why: "left out: it is not that of a member of Patroni's DCS",
        kind: 'unused',
      });
  const added = members.filter(({ isAdded }) => isAdded).length;
  if (added > 0 && !real)
    findings.assume(
      'members of the DCS',
      `${members.length}, though etcd's files name ${members.length - added}: the others joined later`,
      { kind: 'assumed', affects: 'dcs', name: 'etcd-members', option: '--etcd FILE for each member' },
    );
  const declared = members.map(({ hosts, source }) => ({
    host:
      hosts.find((host) => listed.members.some((one) => isSame(one.host, host))) ??
      hosts.find((host) => network.named(host).length > 0) ??
      hosts[0] ??
      LOOPBACK,
    port: source && isWhole(source) ? clientPortsOf(source)[0] : undefined,
    ports: source && isWhole(source) ? clientPortsOf(source) : undefined,
  }));
  for (const member of members) reportAddresses(member, members, network.graph, listed.isReal);
  const list = used.map((one) => settingOf(one, 'initial-cluster')).find(Boolean) ?? used[0]?.[0];
  const translator = new Translator(members, {
    standIns: network.standIns,
    findings,
    isTrial: network.isTrial,
    release,
  });
  return {
    declared:
      list &&
      members.length > 0 &&
      members.every(({ hosts, source }) => hosts.length > 0 || (source && !source.some(findOpenAddress)))
        ? { members: declared, place: { at: placeOf(list), exact: `${list.path}:${list.line}:1` } }
        : undefined,
    listInstances: (size = USUAL_SIZE) => {
      const open = used
        .filter(isWhole)
        .flatMap((source) => source.filter(findOpenAddress).map((one) => describeOpenAddress(one, source.launch)));
      findings.changes.push(...open);
      const [model] = used;
      if (open.length > 0 || !model) return [];
      const files =
        whole.length > 0
          ? wholeFiles(members, translator, listed.isReal, findings)
          : excerpts(used, size, translator, findings);
      return files.map((settings, index) => {
        const [value, own] = [`dcs${index + 1}`, whole.length > 0 ? members[index]?.source : used[index]];
        const { launch } = own ?? model;
        const config = new EtcdMember(value, dropShadowed(settings, release), release);
        return { host: { value, origin: { kind: 'stated' } }, launch, isCopy: !own, config };
      });
    },
  };
}

const SIDES = [
  { service: 'client', listens: 'listen-client-urls', announces: 'advertise-client-urls' },
  { service: 'peer', listens: 'listen-peer-urls', announces: 'initial-advertise-peer-urls' },
] as const;

/** Patroni dials what a member advertises to clients, and its peers dial the rest. */
function reportAddresses(member: UsersMember, all: readonly UsersMember[], graph: Graph, isRunning: boolean): void {
  const findHost = (one: UsersMember): string => `dcs${all.indexOf(one) + 1}`;
  const { source, name = '' } = member;
  const host = findHost(member);
  graph.claim({ host, address: name, kind: 'name' });
  for (const address of source ? [] : member.hosts) graph.claim({ host, address, kind: 'announced' });
  if (!source) return;
  graph.declare(host, source.launch.host, isRunning);
  const list = (flag: string): { address: string; entry: string | undefined; was: string; at: string }[] => {
    const setting = settingOf(source, flag);
    const place = setting && { was: setting.name, at: placeOf(setting) };
    return place ? urlsOf(source, flag).map((url) => ({ address: url.host, entry: url.name?.trim(), ...place })) : [];
  };
  for (const { service, listens, announces } of SIDES) {
    for (const { address, at } of list(listens)) graph.claim({ host, address, service, kind: 'bound', at });
    for (const { address, was, at } of list(announces)) {
      if (all.some((other) => other !== member && other.hosts.includes(address) && !member.hosts.includes(address)))
        continue;
      graph.claim({ host, address, service, kind: 'announced', at });
      graph.dial({ address, service, to: [host], was, at, affects: 'dcs' });
    }
  }
  for (const { address, entry, was, at } of list('initial-cluster')) {
    const to = all.filter((one) => one.name === entry || one.hosts.includes(address)).map(findHost);
    if (to[0]) graph.dial({ address, service: 'peer', to, was, at, affects: 'dcs' });
  }
}

/** Returns the placeholder in an address, which tells neither who the member is nor whom it reaches. */
function findOpenAddress(setting: Written): string | undefined {
  const text = takesUrls(flagOf(setting) ?? '') ? String(setting.value) : '';
  return placeholderIn(text) ?? SPECIFIER.exec(text)?.[0];
}

function describeOpenAddress(setting: Written, launch: Launch): Change {
  const placeholder = findOpenAddress(setting) ?? '';
  return {
    at: placeOf(setting),
    was: setting.name,
    why: `assumed: once ${placeholder} is filled in, each member of etcd has working addresses of its own`,
    kind: 'assumed',
    affects: 'dcs',
    name: 'etcd-addresses',
    option: askForValue(placeholder, launch),
  };
}

function excerpts(
  sources: readonly EtcdSource[],
  size: number,
  translator: Translator,
  findings: Findings,
): Written[][] {
  const [first] = sources;
  if (!first?.[0]) return [];
  const why = 'assumed: a file that was not given has addresses that work';
  // For a container, that is a question already.
  if (!findings.changes.some(({ name }) => name === 'etcd-addresses'))
    findings.changes.push({
      at: placeOf(first[0]),
      was: "etcd's addresses",
      why,
      kind: 'default',
      option: '--etcd FILE',
    });
  const isInSettings = (one: Written): boolean =>
    [...TIMERS, 'name', 'data-dir'].includes(flagOf(one) ?? '') ||
    /^(initial-cluster|discovery)/.test(flagOf(one) ?? '');
  if (sources.flat().every(isInSettings)) return [];
  return Array.from({ length: size }, (_one, index) =>
    translator.translate(
      (sources[index] ?? first).filter((one) => !isInSettings(one)),
      undefined,
      undefined,
    ),
  );
}

function wholeFiles(
  members: readonly UsersMember[],
  translator: Translator,
  isReal: boolean,
  findings: Findings,
): Written[][] {
  const model = members.find(({ source }) => source);
  const given = members.filter(({ source }) => source).length;
  if (given < members.length)
    findings.assume(
      'the other files of etcd',
      `like the first, for ${members.length - given} of ${members.length} members`,
      { kind: 'default', option: '--etcd FILE for each member' },
    );
  const files = members.map((member) => {
    const source = member.source ?? model?.source?.filter((one) => intendedFlag(one) !== 'force-new-cluster') ?? [];
    const settings = withoutTwins(translator.translate(source, member.source ? member : model, member));
    // Debian's unit names a member after its host.
    const lacksName = settings[0]?.way !== 'yaml' && !settings.some((one) => intendedFlag(one) === 'name');
    return lacksName ? withFlag(settings, 'name', translator.nameOf(member)) : settings;
  });
  const grown = grownCluster(members, isReal);
  const starters = grown.map((member) => {
    const index = members.indexOf(member);
    return { host: `dcs${index + 1}`, name: translator.nameOf(member), settings: files[index] ?? [] };
  });
  const started = asNewCluster(starters, findings);
  return members.map((member, index) => started[grown.indexOf(member)] ?? files[index] ?? []);
}

/** Two addresses of one host become one, which etcd cannot bind twice. */
function withoutTwins(settings: Written[]): Written[] {
  return settings.map((one) =>
    typeof one.value === 'string' && takesUrls(flagOf(one) ?? '')
      ? { ...one, value: [...new Set(one.value.split(','))].join() }
      : one,
  );
}

/** The members of a cluster whose files are not those of one first start: who has joined, and all whom lists tie to them. */
function grownCluster(members: readonly UsersMember[], isReal: boolean): UsersMember[] {
  if (isReal) return [...members];
  const named = ({ source }: UsersMember): UsersMember[] =>
    (source ? urlsOf(source, 'initial-cluster') : []).flatMap((url) => memberAt(members, url) ?? []);
  const canGrow = members.some(
    ({ source, hosts }) => source && (hasPeers(source) || hosts.every((one) => one === LOOPBACK)),
  );
  const joined = members.filter(({ source, isAdded }) => (isAdded ? canGrow : source && hasJoined(source)));
  // A member without a list of others has joined those of the first file.
  const first = joined.some((one) => named(one).length === 0) ? members.slice(0, 1) : [];
  const grown = new Set([...joined, ...first]);
  for (const member of grown)
    for (const other of members) if (named(member).includes(other) || named(other).includes(member)) grown.add(other);
  return members.filter((one) => grown.has(one));
}

/** Before 3.4 a flag hides its variable, and units pass variables on as flags. */
function dropShadowed(written: Written[], release: string | undefined): Written[] {
  const isShadowed = (one: Written): boolean =>
    one.way === 'variable' &&
    !isSince(release ?? '0', '3.4') &&
    settingOf(written, flagOf(one) ?? '')?.way === 'flag' &&
    (release !== undefined || textOf(written, flagOf(one) ?? '') === one.value);
  return written.filter((one) => !isShadowed(one));
}
