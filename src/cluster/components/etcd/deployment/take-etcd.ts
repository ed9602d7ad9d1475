import { isSince } from '../../patroni/versions.js';
import { MOST_NODES } from '../../../topology/custom-parts.js';
import {
  ETCD,
  flagOf,
  intendedFlag,
  isWhole,
  renderEtcdFile,
  settingOf,
  textOf,
  withFlag,
} from '../../../topology/programs/etcd/file.js';
import { TWIN_RELEASE } from '../../../topology/programs/etcd/flags.js';
import { defaultOf, VARYING } from '../../../topology/programs/etcd/member.js';
import type { Program } from '../../../topology/programs/program.js';
import { placeKey } from '../../../topology/programs/stand-ins.js';
import { isSameHost, LOOPBACK, type Endpoint } from '../../../deployment/addresses.js';
import { listedMembers, USUAL_SIZE, type DeclaredDcs } from '../../patroni/deployment/layout/dcs-members.js';
import type { Network } from '../../../deployment/network.js';
import { leftOut } from '../../patroni/deployment/rules.js';
import { placeholderIn } from '../../../deployment/placeholders.js';
import { Findings } from '../../../deployment/section.js';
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
import { placeOf, TIMERS, type EtcdSource, type Written } from './source.js';
import { SPECIFIER, takesUrls, Translator } from './translate.js';

/** What is known of the user's etcd. */
export interface EtcdSources {
  sources: readonly MemberSource[];
  isComplete: boolean;
  /** As the DCS itself lists them. */
  real: readonly Endpoint[] | undefined;
  release: string | undefined;
}

interface TakenEtcd {
  declared: DeclaredDcs | undefined;
  /** For a DCS of that many members. Empty where no file says more than the stack's settings do. */
  programsFor: (size: number | undefined) => Program[];
}

/** The members of the user's etcd, and their files for the twin. */
export function takeEtcd(
  { sources, real, release, isComplete }: EtcdSources,
  network: Network,
  findings: Findings,
): TakenEtcd {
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
        ...leftOut("it is not that of a member of Patroni's DCS"),
      });
  const added = members.filter(({ isAdded }) => isAdded).length;
  if (added > 0 && !real)
    findings.assume(
      'members of the DCS',
      `${members.length}, though etcd's files name ${members.length - added}: the others joined later`,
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
  const list = used.map((one) => settingOf(one, 'initial-cluster')).find(Boolean) ?? used[0]?.[0];
  const translator = new Translator(members, { standIns: network.standIns, findings, isTrial: network.isTrial });
  return {
    declared:
      list &&
      members.length > 0 &&
      members.every(({ hosts, source }) => hosts.length > 0 || (source && isRunnable([source], new Findings())))
        ? { members: declared, place: { at: placeOf(list), exact: `${list.path}:${list.line}:1` } }
        : undefined,
    programsFor: (size = USUAL_SIZE) => {
      if (!isRunnable(used, findings)) return [];
      const files =
        whole.length > 0
          ? wholeFiles(members, translator, listed.isReal, findings)
          : excerpts(used, size, translator, findings);
      return files.map((settings, index) => programOf(forRelease(settings, release, findings), index, network));
    },
  };
}

/** An address that is a placeholder tells neither who the member is nor whom it reaches. */
function isRunnable(sources: readonly EtcdSource[], findings: Findings): boolean {
  const open = sources
    .filter(isWhole)
    .flat()
    .flatMap((setting) => {
      const flag = flagOf(setting) ?? '';
      const isKept = takesUrls(flag) || /timeout|interval|state|mode|retention|bytes|count|^enable-|auth$/.test(flag);
      const text = typeof setting.value === 'string' && isKept ? setting.value : '';
      const placeholder = placeholderIn(text) ?? SPECIFIER.exec(text)?.[0];
      return placeholder === undefined ? [] : { setting, placeholder };
    });
  for (const { setting, placeholder } of open) {
    const why = `not filled in: give ${placeholder} with --env-file; until then the twin has an etcd of its own`;
    findings.changes.push({ at: placeOf(setting), was: setting.name, why, replaces: 'dcs' });
  }
  return open.length === 0;
}

function excerpts(
  sources: readonly EtcdSource[],
  size: number,
  translator: Translator,
  findings: Findings,
): Written[][] {
  const [first] = sources;
  if (!first?.[0]) return [];
  const why = 'assumed: a file that was not given has addresses that work; --etcd FILE takes it';
  findings.changes.push({ at: placeOf(first[0]), was: "etcd's addresses", why });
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
      `like the first, for ${members.length - given} of ${members.length} members; give --etcd once for each`,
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

/** The twin's etcd behaves as the user's release does, where a setting can make it. */
function forRelease(written: Written[], release: string | undefined, findings: Findings): Written[] {
  // Before 3.4 a flag hides its variable, and units pass variables on as flags.
  const isShadowed = (one: Written): boolean =>
    one.way === 'variable' &&
    !isSince(release ?? '0', '3.4') &&
    settingOf(written, flagOf(one) ?? '')?.way === 'flag' &&
    (release !== undefined || textOf(written, flagOf(one) ?? '') === one.value);
  const settings = written.filter((one) => !isShadowed(one));
  if (release === undefined || !isWhole(settings)) return settings;
  const note = (was: string, why: string): number => findings.changes.push({ at: '--running', was, why });
  if (!release.startsWith(`${TWIN_RELEASE}.`) && release !== TWIN_RELEASE)
    note(
      `etcd ${release}`,
      `changed: the twin has etcd ${TWIN_RELEASE}, with the defaults of your release for both APIs and pre-vote`,
    );
  const withDefaults = VARYING.reduce((before, flag) => {
    const own = defaultOf(flag, settings, release);
    return settingOf(before, flag) || own === defaultOf(flag, settings, TWIN_RELEASE)
      ? before
      : withFlag(before, flag, own);
  }, settings);
  return isSince(release, '3.6') && settingOf(settings, 'enable-v2')
    ? withFlag(withDefaults, 'enable-v2', false)
    : withDefaults;
}

function programOf(settings: readonly Written[], index: number, { standIns }: Network): Program {
  const lines = renderEtcdFile(settings);
  const program = {
    program: ETCD,
    host: `dcs${index + 1}`,
    file: lines.map(([text]) => `${text}\n`).join(''),
  } as const;
  for (const [at, [, { path, line }]] of lines.entries()) standIns.places[placeKey(program, at + 1)] = { path, line };
  return program;
}
