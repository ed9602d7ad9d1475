import { ASSUMED_VERSION, BIN_DIR_VERSION, type Change } from '../../../cluster/topology/changes.js';
import { findPostgresqlMajor, findPatroniRelease } from '../../../core/packages.js';
import { PROXY_NAMES } from '../../../cluster/components/router-models.js';
import { isLocal, parseHost } from '../../../cluster/source/addresses.js';
import { NODES_OPTION, RESTART, UNIT_OPTION } from '../../../cluster/source/facts.js';
import type { StackSource } from '../../from-stack.js';
import type { HostFacts, NodeFacts } from '../../../cluster/source/host-facts.js';
import type { Instance } from '../../deployment.js';
import type { Assumption } from '../../../cluster/source/origin.js';
import type { Loading } from '../../load.js';
import { readMachine, type Machine } from '../../machines.js';
import { Members } from '../../members.js';
import { Network } from '../../network.js';
import type { TwinPart } from '../../program-kind.js';
import { Findings, Section } from '../../../cluster/source/section.js';
import type { Launch, Source } from '../../../cluster/source/source.js';
import { applyBinDirVersion, readToldReleases, nearestPackages, runningOf } from '../../versions.js';
import type { Layout } from '../../../cluster/topology/layout.js';
import { loadTopology } from '../../../cluster/topology/topology.js';
import type { Running } from '../../../cluster/components/known-bugs/bug.js';
import { TLS_PARTS, type TlsPart } from '../../../cluster/components/tls.js';
import type { Topology } from '../../../cluster/components/topology-schema.js';
import type { RunningCluster } from '../../../cluster/components/patroni/discover.js';
import { bootstrapConfig, patched, memberName } from '../../../cluster/components/patroni/node-config.js';
import { listSecrets } from '../../../cluster/components/patroni/secret-settings.js';
import { BY_ROLE_SINCE, isSince } from '../../../cluster/components/patroni/versions.js';
import { findNeededRelease } from './releases.js';
import { findBinDirVersion } from './bin-dir.js';
import { type TwinDcs, takeDcs } from './dcs.js';
import { type PatroniFiles, parsePatroniFiles, refuseStrangers } from './file.js';
import { takeLayout } from './layout/take-layout.js';
import { assignNodes, nodeFinder } from './nodes.js';
import { filled, takeSettings } from './settings.js';
import { findAskedLabels } from './tags.js';
import { takeTls } from './tls.js';
import { BY_DEFAULT } from '../../../cluster/components/patroni/source/reasons.js';
import { isTruthy, sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import { mergeSettings, type NodeSettings } from './in-force.js';
import { readCustomConf, readHbaFile } from './postgres-files.js';
import { readRestartPolicy, readUnitFile } from './unit.js';
import { findDevice } from './watchdog.js';

const NO_LAUNCH: Launch = { program: 'patroni', files: [], env: [], fileSystem: { find: () => Promise.resolve([]) } };
const UNKNOWN_RESTART = { kind: 'guess', guess: 'restart', name: RESTART, option: UNIT_OPTION } as const;
const THREE_NODES: Assumption = { subject: 'the number of nodes', assumed: 'three', option: NODES_OPTION };

export type ParsedPatroni = PatroniFiles;

export interface PatroniDeployment {
  /** One for each node. A stack file has only the nodes with settings of their own. */
  instances: readonly Instance<NodeSettings>[];
  /** What holds on a node that does not overrule it. */
  shared: NodeSettings;
  layout: Layout;
  tls: readonly TlsPart[];
  /** Undefined for a stack file. */
  dynamic?: Section;
  /** The settings, with the nodes' ids for their names, that a twin can run. */
  portable: TwinPart;
  /** Set where no source tells the number of nodes. */
  assumedCount?: Assumption | undefined;
  /** The release of Patroni that the user's cluster, their answers or an option names. */
  namedRelease?: string | undefined;
  /** As in `Findings`. */
  unknownSettings?: ReadonlySet<string>;
  /** Each node's bootstrap.dcs, unless a source has the dynamic configuration in force. */
  bootstrapConfigs?: readonly Mapping[] | undefined;
  disabledUnits?: HostFacts['disabledUnits'];
}

export async function parsePatroniLaunches(source: Source, findings: Findings): Promise<ParsedPatroni> {
  const files = await parsePatroniFiles(source, findings);
  if (source.refusesBroken) refuseStrangers(files.nodes);
  findings.refuseProblems();
  return files;
}

/** The members of the cluster, and the twin that is nearest to it. */
export interface PlacedNodes {
  members: Members;
  network: Network;
  /** By node: patroni1. */
  files: ReadonlyMap<string, Section>;
  onHosts: ReadonlyMap<string, NodeFacts>;
  dcs: TwinDcs;
  topology: Topology;
  packages: Omit<ReturnType<typeof nearestPackages>, 'changes'>;
  releases: Running;
}

export async function placeNodes({
  source,
  parsed,
  findings,
}: Omit<
  Loading,
  'nodes' | 'servers' | 'etcd' | 'patroni' | 'hosts' | 'virtualIp' | 'haproxy' | 'pgbouncer'
>): Promise<PlacedNodes> {
  const { cluster, hosts, releases: stated, refusesBroken } = source;
  const { nodes, launches } = parsed.patroni;
  const members = new Members();
  const running = (cluster?.members ?? []).map(({ name, host = name, port }) => ({ name, host, port }));
  for (const member of running) members.add(member);
  const files = assignNodes(launches, members, listOtherHosts(source));
  const onHosts = new Map(
    [...files].flatMap(([node, file]) => {
      const facts = hosts?.nodes[nodes.indexOf(file)];
      return facts ? [[node, facts] as const] : [];
    }),
  );
  const machines = Array.from({ length: Math.max(members.count, files.size) }, (_one, index) =>
    readMachine(`patroni${index + 1}`, files.get(`patroni${index + 1}`), running[index]),
  ).map((machine) => ({
    ...machine,
    onHost: onHosts.get(machine.node),
    otherHosts: listOtherHosts(source),
    launch: machine.file && launches.get(machine.file),
  }));
  const dynamic =
    cluster?.config ??
    parsed.patroni.shown?.values ??
    nodes.map(({ values }) => bootstrapConfig(values)).find(isTruthy);
  for (const machine of machines) Object.assign(machine, await readOtherFiles(machine, dynamic, findings));
  if (!hosts && machines.some(({ file }) => file) && machines.every(({ unit }) => !unit)) {
    if (source.likelyUnit) for (const machine of machines) machine.unit = source.likelyUnit;
    else findings.assume('the restart of Patroni', 'a supervisor restarts it at once after a crash', UNKNOWN_RESTART);
  }
  const network = new Network(machines, parsed.haproxy.haproxy?.write.servers, parsed.virtualIp.addresses, {
    proxyHosts: listOtherHosts(source, PROXY_NAMES),
    stated: source.stated?.addresses,
  });
  const dcs = takeDcs(nodes, parsed, findings, refusesBroken);
  const topology = await loadTopology(dcs.topology);
  const releases = runningOf(readToldReleases(cluster), stated);
  const nearest = nearestPackages(readToldReleases(cluster), stated, source.substitutes);
  const inBinDir = releases.postgresql === undefined ? findBinDirVersion(nodes) : undefined;
  const { changes: other, ...packages } = inBinDir
    ? applyBinDirVersion(nearest, inBinDir, source.substitutes?.postgresql)
    : nearest;
  findings.changes.push(...other);
  const isOpen = (releases.patroni ?? source.chosen?.patroni ?? source.substitutes?.patroni) === undefined;
  const needed = isOpen ? findNeededRelease(packages, nodes, dynamic) : undefined;
  if (needed)
    findings.assume(
      "Patroni's version",
      `${needed.release}, since ${needed.key.path.join('.')} needs ${needed.key.since}`,
      {
        kind: 'default',
        option: '--running patroni=VERSION',
      },
    );
  return {
    members,
    network,
    files,
    onHosts,
    dcs,
    topology,
    packages: needed ? { ...packages, versions: { ...packages.versions, patroni: needed.release } } : packages,
    releases,
  };
}

/** Returns the names of the hosts that a repository has apart from its nodes; by default those of any program. */
function listOtherHosts({ launches, hosts }: Source, programs?: readonly string[]): string[] {
  const ofNodes = new Set(launches.flatMap(({ program, host }) => (program === 'patroni' ? [host?.name] : [])));
  // A running host also has addresses that are not its alone, and a loose file may be that of any host.
  if (hosts || ofNodes.has(undefined)) return [];
  return launches
    .flatMap(({ program, host }) =>
      host && !ofNodes.has(host.name) && (programs?.includes(program) ?? true) ? [host.name, ...host.addresses] : [],
    )
    .flatMap((name) => parseHost(name) ?? [])
    .filter((name) => !isLocal(name));
}

async function readOtherFiles(
  { launch, file, onHost }: Machine,
  dynamic: Mapping | undefined,
  findings: Findings,
): Promise<Pick<Machine, 'hba' | 'unit' | 'customConf'>> {
  if (!launch || !file) return {};
  const postgresql = patched(sectionOf(dynamic?.['postgresql']), sectionOf(file.values['postgresql']));
  return {
    hba: onHost ? onHost.hba : await readHbaFile(launch, postgresql),
    unit: onHost ? onHost.unit : (readUnitFile(launch, findings) ?? readRestartPolicy(launch)),
    customConf: await readCustomConf(launch, postgresql, findings),
  };
}

/** A node without a file has the parameters that all given files share. */
function listInstances(
  { machines }: Network,
  portable: TwinPart,
  layers: { dynamic: Section; readsRoles: boolean },
): Instance<NodeSettings>[] {
  return machines.map(({ node, file, launch, customConf }) => ({
    host: { value: node, origin: { kind: file ? 'stated' : 'default' } },
    launch: launch ?? machines.find((one) => one.launch)?.launch ?? NO_LAUNCH,
    isCopy: !file,
    config: mergeSettings(portable, node, { ...layers, customConf, file }),
  }));
}

export function resolvePatroni(
  loading: Omit<Loading, 'patroni' | 'hosts' | 'virtualIp' | 'haproxy' | 'pgbouncer'>,
): PatroniDeployment {
  const { source, parsed, servers, etcd, findings } = loading;
  const { cluster, releases: stated, refusesBroken } = source;
  const { members, network, files, dcs, packages, releases } = loading.nodes;
  const { nodes, shown } = parsed.patroni;
  const machines = network.machines.filter(({ file }, index) => file || index < (cluster?.members.length ?? 0));
  const names = [...nodes.map(({ values }) => values), ...(cluster?.members ?? [])].flatMap(
    (one) => memberName(one) ?? [],
  );
  const { chosen = {} } = source;
  const [patroni, written] = [findPatroniRelease(packages), releases.postgresql ?? findBinDirVersion(nodes)?.major];
  const major = written === undefined ? undefined : Number.parseInt(written, 10);
  const twin = {
    patroni,
    release: { runs: chosen.patroni ?? patroni, running: releases.patroni, named: releases.patroni ?? chosen.patroni },
    major: {
      runs: chosen.postgresql ?? findPostgresqlMajor(packages),
      running: major,
      named: major ?? chosen.postgresql,
    },
    secrets: nodes.flatMap(({ values }) => listSecrets(values)),
    nodeOf: nodeFinder(members, names),
    askedLabels: findAskedLabels(source),
  };
  const { maxRate, dynamic, otherKeys, ...taken } = takeSettings(
    {
      files,
      devices: new Map(machines.map((one) => [one.file, findDevice(one)])),
      configEdits: parsed.patroni.configEdits,
      bases: new Map(machines.map(({ file, customConf }) => [file, customConf])),
      ...inForce(cluster, shown, findings),
    },
    twin,
    findings,
  );
  // A stack refuses a margin with which no node can lead. The layout keeps it for the audit.
  const mostMargin = Number(taken.patroni['ttl']) - Number(taken.patroni['loop_wait']);
  if (!refusesBroken && (taken.watchdog?.safetyMargin ?? 0) > mostMargin) delete taken.watchdog;
  const tlsSources = {
    nodes,
    current: cluster?.config ?? shown?.values,
    rest: source.hosts ? undefined : cluster?.rest,
    haproxy: parsed.haproxy.haproxy,
    poolers: parsed.pgbouncer,
    etcd: dcs.etcd,
  };
  const tls = takeTls(tlsSources, findings);
  const { layout } = takeLayout(
    {
      network,
      nodeCount: servers.nodeCount,
      dynamic,
      etcd,
      wal: source.hosts?.wal,
      otherKeys,
      members: cluster?.members,
    },
    findings,
  );
  findings.refuseProblems();
  const assumedCount = noteUnknown(
    { rest: cluster, haproxy: parsed.haproxy.haproxy, running: stated },
    {
      files: files.size,
      members: servers.knowsNodes ? servers.nodeCount : members.count,
      isComplete: source.isComplete || !!source.nodeCount,
    },
    findings,
  );
  const settings = {
    ...dcs.settings,
    ...etcd.timers,
    ...(maxRate === '' ? {} : { basebackupMaxRate: `${maxRate}B/s` }),
  };
  const portable = {
    ...(servers.knowsNodes && { nodes: servers.nodeCount }),
    settings,
    ...filled(taken),
    ...tls,
    layout,
  };
  const layers = { dynamic, readsRoles: isSince(releases.patroni ?? twin.release.runs, BY_ROLE_SINCE) };
  return {
    instances: listInstances(network, portable, layers),
    shared: mergeSettings(portable, '', layers),
    assumedCount,
    namedRelease: twin.release.named,
    unknownSettings: findings.unknownSettings,
    bootstrapConfigs:
      (cluster ?? shown) ? undefined : nodes.map(({ values }) => bootstrapConfig(values)).filter(isTruthy),
    disabledUnits: source.hosts?.disabledUnits,
    layout,
    dynamic,
    tls: tls.tls ?? [],
    portable,
  };
}

/** What the cluster has now, as opposed to what its files began with. */
function inForce(cluster: RunningCluster | undefined, shown: Section | undefined, findings: Findings) {
  const answer = (at: string, values: Record<string, unknown>, path: string[] = []): Section =>
    new Section(values, () => ({ at, exact: at }), findings, path);
  if (cluster && shown)
    findings.changes.push({
      at: shown.place().at,
      was: 'the whole file',
      why: 'left out: GET /config has what is in force',
      kind: 'ignored',
    });
  const tags = (cluster?.members ?? []).map(
    (member, index) =>
      [`patroni${index + 1}`, answer('GET /cluster', member.tags ?? {}, [member.name, 'tags'])] as const,
  );
  return { current: cluster ? answer('GET /config', cluster.config) : shown, tags: new Map(tags) };
}

/** Notes what no source says. Returns the assumption about the number of nodes, if that is a guess. */
function noteUnknown(
  { rest, haproxy, running }: { rest: unknown; haproxy: unknown; running: Running | undefined },
  known: { files: number; members: number; isComplete: boolean },
  findings: Findings,
): Assumption | undefined {
  const { files, members } = known;
  const countsFiles = !known.isComplete && rest === undefined && haproxy === undefined;
  const isGuess = countsFiles && files === 1;
  if (countsFiles)
    findings.assume(
      'number of nodes',
      files > 1 ? 'one for each file' : 'three',
      isGuess
        ? { kind: 'assumed', affects: 'promotion', name: 'node-count', guess: 'nodes', option: THREE_NODES.option }
        : { ...BY_DEFAULT, option: '--patroni FILE for each node' },
    );
  if (files > 0 && (files < members || isGuess))
    findings.assume("the other nodes' files", 'the same, but for addresses, tags and recovery_conf', {
      kind: 'default',
      option: '--patroni FILE for each node',
    });
  if (rest === undefined && haproxy !== undefined && files > 1 && files < members)
    findings.assume(
      'number of nodes',
      `${members}: each server of HAProxy is a node, also one without a file`,
      BY_DEFAULT,
    );
  if (rest === undefined) noteUnknownVersions(running, findings);
  return isGuess ? THREE_NODES : undefined;
}

function noteUnknownVersions(running: Running | undefined, findings: Findings): void {
  const assume = (program: keyof typeof ASSUMED_VERSION, subject: string, kind: Pick<Change, 'kind' | 'guess'>): void =>
    findings.assume(subject, "yours behaves as the twin's", {
      ...kind,
      name: ASSUMED_VERSION[program],
      option: `--running ${program}=VERSION`,
    });
  if (running?.patroni === undefined)
    assume('patroni', "Patroni's version", { kind: 'guess', guess: 'patroni-release' });
  if (running?.postgresql === undefined && !findings.changes.some(({ name }) => name === BIN_DIR_VERSION))
    assume('postgresql', "PostgreSQL's version", BY_DEFAULT);
}

export function readStackPatroni({ stack }: Pick<StackSource, 'stack'>): PatroniDeployment {
  const instances = Object.keys({ ...stack.tags, ...stack.local }).map((node): Instance<NodeSettings> => ({
    host: { value: node, origin: { kind: 'stated' } },
    launch: NO_LAUNCH,
    isCopy: false,
    config: mergeSettings(stack, node),
  }));
  return {
    instances,
    shared: mergeSettings(stack),
    portable: stack,
    layout: stack.layout ?? { nodes: {} },
    tls: Array.isArray(stack.tls) ? stack.tls : stack.tls ? TLS_PARTS : [],
  };
}
