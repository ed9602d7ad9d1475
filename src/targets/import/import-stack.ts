import { bootstrapConfig, memberName, valueAt } from '../../cluster/components/patroni/node-config.js';
import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import type { Mapping } from '../../cluster/components/patroni/values.js';
import { BY_ROLE_SINCE, isSince, PATRONI_IN } from '../../cluster/components/patroni/versions.js';
import { UsageError } from '../../core/errors.js';
import type { HttpEndpoint } from '../../core/http.js';
import { POSTGRESQL_IN } from '../../infra/images/packages.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import type { Change } from '../../cluster/topology/changes.js';
import type { Legend } from '../../cluster/topology/layout.js';
import { loadTopology } from '../../cluster/topology/topology.js';
import type { HaproxyReading } from '../../cluster/components/haproxy/deployment/source.js';
import { located, withHostFacts, type HostFacts, type NodeFacts } from '../../cluster/deployment/host-facts.js';
import { parseEndpoints } from '../../cluster/deployment/addresses.js';
import type { HaproxySource } from '../../cluster/components/haproxy/deployment/source.js';
import { readMachine } from '../../cluster/deployment/machines.js';
import { Network } from '../../cluster/deployment/network.js';
import { takeLayout } from '../../cluster/components/patroni/deployment/layout/take-layout.js';
import { Members } from '../../cluster/deployment/members.js';
import { readEnvFile, variablesOf, type EnvEntry } from '../../cluster/deployment/env-file.js';
import { readEtcdSources } from '../../cluster/components/etcd/deployment/source.js';
import { readVipFiles, virtualIpsOf } from '../../cluster/components/vip/deployment/sources.js';
import { takePrograms } from '../../cluster/components/vip/deployment/take-programs.js';
import { portsOfPooler } from '../../cluster/components/pgbouncer/deployment/source.js';
import { takeDcs } from '../../cluster/components/patroni/deployment/dcs.js';
import { patroniFilesOf, readPatroniFiles, refuseStrangers } from '../../cluster/components/patroni/deployment/file.js';
import { assignNodes, nodeFinder } from '../../cluster/components/patroni/deployment/nodes.js';
import { filled, takeSettings } from '../../cluster/components/patroni/deployment/settings.js';
import { importPoolers } from '../../cluster/components/pgbouncer/deployment/programs.js';
import { importProxies, readProxies } from '../../cluster/components/haproxy/deployment/proxies.js';
import { discoverCluster, type RunningCluster } from '../../cluster/components/patroni/discover.js';
import { Findings, Section } from '../../cluster/deployment/section.js';
import { nearestPackages, runningOf, settingsForRelease, withEtcdOfTwin } from '../../cluster/deployment/versions.js';
import { overruledVersions, unusedOfEnv } from '../../cluster/deployment/unused-inputs.js';
import { takeTls } from '../../cluster/components/patroni/deployment/tls.js';
import type { Running } from '../../cluster/components/known-bugs/bug.js';

type StackInput = NonNullable<ScenarioInput['stack']>;

/** Where the configuration comes from; at least one of them. */
export interface Sources {
  /** The REST API of one of its members. */
  rest?: HttpEndpoint | undefined;
  /** Paths. */
  patroni?: string | readonly string[] | undefined;
  /** Further nodes, each with the paths of its files. */
  nodeFiles?: readonly (readonly string[])[] | undefined;
  showConfig?: string | undefined;
  envFile?: readonly string[] | undefined;
  /** Files and folders, as after `haproxy -f`. */
  haproxy?: string | readonly string[] | undefined;
  pgbouncer?: string | undefined;
  /** One for each member or host. */
  etcd?: readonly string[] | undefined;
  keepalived?: readonly string[] | undefined;
  vipManager?: readonly string[] | undefined;
  /** HAProxy's port for writes, then that for reads. */
  via?: readonly string[] | undefined;
  /** What `--ssh` has read, in place of all those. */
  hosts?: HostFacts | undefined;
  /** What the REST API tells wins. */
  running?: Running | undefined;
}

export interface ImportedStack {
  stack: StackInput;
  members: ReturnType<Members['list']>;
  origins: Findings['origins'];
  legend?: Legend;
  running?: Running;
  /** For each line of `stack.haproxy`, the number of the user's line, counted through all files. */
  haproxyLines: number[];
  /** The sources as they were read, with their secrets. `nodes` is by the twin's names. */
  read: {
    dynamic: Section;
    nodes: ReadonlyMap<string, Section>;
    env: readonly EnvEntry[];
    haproxy?: HaproxySource | undefined;
    hosts?: HostFacts | undefined;
    cluster?: RunningCluster | undefined;
    onHosts: ReadonlyMap<string, NodeFacts>;
  };
}

/** Settings that no profile fits better than Patroni's own defaults. */
const PROFILE = 'production';

/**
 * Reads a cluster's configuration, and makes the `stack` of a scenario from it.
 * @throws UsageError or EnvironmentError, as discoverCluster, and for a file that is not what it should be.
 */
export async function importStack(sources: Sources): Promise<ImportedStack> {
  if (Object.values(sources).every((source) => source === undefined)) {
    throw new UsageError(
      "expected the URL of Patroni's REST API, a folder or files of the cluster, or --ssh or --kube",
      {
        code: 'NOTHING_TO_IMPORT',
      },
    );
  }
  return importWithDefaults(sources, { refusesBroken: true });
}

/** As `importStack`. Without any source, the twin has Patroni's defaults, and a broken cluster gets its twin too. */
export async function importWithDefaults(sources: Sources, { refusesBroken = false } = {}): Promise<ImportedStack> {
  try {
    return await importSources(sources, refusesBroken);
  } catch (error) {
    if (error instanceof UsageError && sources.hosts) error.message = located(error.message, sources.hosts);
    throw error;
  }
}

async function importSources(sources: Sources, refusesBroken: boolean): Promise<ImportedStack> {
  const { rest, hosts } = sources;
  const stated = hosts ? { ...sources.running, ...hosts.running } : sources.running;
  // Files first: a bad one is found before anything is asked.
  const findings = new Findings();
  const envFiles = await Promise.all((sources.envFile ?? []).map(readEnvFile));
  const env = hosts?.env ?? envFiles.flat();
  const variables = variablesOf(env);
  const etcdFiles = hosts?.etcd ?? (await readEtcdSources(sources.etcd ?? [], envFiles, findings.changes));
  const vipFiles = await readVipFiles(sources, envFiles);
  const paths = {
    patroni: [...(sources.nodeFiles ?? []), ...[sources.patroni ?? []].flat()],
    showConfig: sources.showConfig,
  };
  const {
    nodes,
    shown,
    texts = [],
    envOfNodes = [],
  } = hosts ? patroniFilesOf(hosts, findings) : await readPatroniFiles(paths, envFiles, findings);
  if (refusesBroken) refuseStrangers(nodes);
  findings.refuseProblems();
  const proxiesFor = (current: Mapping | undefined): ReturnType<typeof readProxies> =>
    readProxies(sources, variables, {
      keepsBroken: !refusesBroken,
      release: stated?.haproxy,
      knowsVariables: hosts !== undefined || envFiles.length > 0,
      ...readingFor(nodes, current),
    });
  const unasked = await proxiesFor(hosts?.cluster?.config ?? shown?.values);
  const cluster = rest === undefined ? hosts?.cluster : await discoverCluster(rest);
  const proxyFiles = cluster ? await proxiesFor(cluster.config) : unasked;
  const members = new Members();
  const running = (cluster?.members ?? []).map(({ name, host = name, port }) => ({ name, host, port }));
  for (const member of running) members.add(member);
  const files = assignNodes(nodes, members);
  const onHosts = new Map(
    [...files].flatMap(([node, file]) => {
      const facts = hosts?.nodes[nodes.indexOf(file)];
      return facts ? [[node, facts] as const] : [];
    }),
  );
  const machines = Array.from({ length: Math.max(members.count, files.size) }, (_one, index) =>
    readMachine(`patroni${index + 1}`, files.get(`patroni${index + 1}`), running[index]),
  ).map((machine) => ({ ...machine, onHost: onHosts.get(machine.node) }));
  const network = new Network(machines, proxyFiles.haproxy?.write.servers, virtualIpsOf(hosts ?? vipFiles));
  const dcs = takeDcs(nodes, etcdFiles, findings, refusesBroken);
  const topology = await loadTopology(dcs.topology);
  const { changes: other, ...packages } = nearestPackages(cluster?.versions ?? {}, stated);
  const target = { members, network, isComplete: cluster !== undefined, topology };
  const proxies = importProxies(proxyFiles, target);
  const names = [...nodes.map(({ values }) => values), ...(cluster?.members ?? [])].flatMap(
    (one) => memberName(one) ?? [],
  );
  const twin = {
    postgresql: Number(POSTGRESQL_IN[packages.suite]),
    patroni: PATRONI_IN[packages.versions?.patroni ?? packages.suite],
    readsRoles: isSince(cluster?.versions.patroni ?? stated?.patroni ?? '0', BY_ROLE_SINCE),
    nodeOf: nodeFinder(members, names),
  };
  const knowsDevices = machines.every(({ onHost }) => onHost?.watchdog?.device);
  const { maxRate, dynamic, ...taken } = takeSettings(
    { files, knowsDevices, ...inForce(cluster, shown, findings) },
    twin,
    findings,
  );
  // A stack refuses a margin with which no node can lead. The layout keeps it for the audit.
  const mostMargin = Number(taken.patroni['ttl']) - Number(taken.patroni['loop_wait']);
  if (!refusesBroken && (taken.watchdog?.safetyMargin ?? 0) > mostMargin) delete taken.watchdog;
  const tlsSources = { nodes, current: cluster?.config ?? shown?.values, rest, ...proxyFiles, etcd: dcs.etcd };
  const tls = takeTls(tlsSources, proxies.parts.haproxy, findings);
  const knowsNodes = cluster !== undefined || proxyFiles.haproxy !== undefined || files.size > 1;
  const nodeCount = knowsNodes ? members.count : topology.services.filter(({ role }) => role === 'patroni').length;
  const { haproxyLines, plan } = proxies;
  const etcd = { sources: dcs.etcd, real: hosts?.dcsMembers, release: stated?.etcd };
  const { layout, legend, dcsNodes, dcsPrograms } = takeLayout({ network, nodeCount, dynamic, etcd }, findings);
  findings.refuseProblems();
  const versions = runningOf(cluster?.versions ?? {}, stated);
  const way = takePrograms(
    hosts ?? vipFiles,
    {
      ...{
        network,
        layout,
        dcsPrograms,
        facts: hosts,
        tls: tls.tls ?? [],
        patroniVersion: versions.patroni ?? twin.patroni,
      },
      haproxy: proxyFiles.haproxy && {
        source: proxyFiles.haproxy,
        text: tls.haproxy ?? proxies.parts.haproxy,
        lineNumbers: haproxyLines,
      },
      pooler: proxyFiles.poolers.map(portsOfPooler)[0],
      dynamic,
      release: { stated: versions['vip-manager'], suite: packages.suite },
    },
    findings,
  );
  const around = { haproxy: proxyFiles.haproxy, plan, network, members, programs: way.programs };
  const poolers = importPoolers(proxyFiles.poolers, { ...around, nodeCount, dynamic, suite: packages.suite });
  const given = { rest: cluster, haproxy: proxyFiles.haproxy, running: stated };
  noteUnknown(given, { files: files.size, members: members.count }, findings);
  const allTexts = [texts, vipFiles.texts, proxyFiles.haproxy?.files ?? [], proxyFiles.poolers].flat();
  const unused = [
    ...unusedOfEnv(sources.envFile ?? [], envOfNodes, allTexts),
    ...overruledVersions(sources.running, versions),
  ];
  const found = [...unused, ...findings.changes, ...other, ...proxies.changes, ...poolers.changes];
  const changes = inOrder(hosts ? withHostFacts(found, hosts) : found);
  const settings = {
    ...dcs.settings,
    ...(maxRate === '' ? {} : { basebackupMaxRate: `${maxRate}B/s` }),
    ...way.settings,
    ...(proxyFiles.haproxy && settingsForRelease(versions)),
  };
  const stack: StackInput = {
    topology: topology.name,
    profile: PROFILE,
    ...(dcsPrograms.length > 0 ? withEtcdOfTwin(packages) : packages),
    ...(knowsNodes ? { nodes: members.count } : {}),
    ...(dcsNodes === undefined ? {} : { dcsNodes }),
    ...filled({ settings, ...taken }),
    ...proxies.parts,
    ...tls,
    ...(way.haproxy !== undefined && { haproxy: way.haproxy }),
    layout,
    programs: [...way.programs, ...poolers.programs, ...dcsPrograms],
    changes,
  };
  const read = { dynamic, nodes: files, env, haproxy: proxyFiles.haproxy, hosts, cluster, onHosts };
  return {
    stack,
    members: members.list(),
    running: versions,
    origins: findings.origins,
    legend,
    haproxyLines,
    read,
  };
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

/** What the cluster has now, as opposed to what its files began with. */
function inForce(cluster: RunningCluster | undefined, shown: Section | undefined, findings: Findings) {
  const answer = (at: string, values: Record<string, unknown>, path: string[] = []): Section =>
    new Section(values, () => ({ at, exact: at }), findings, path);
  if (cluster && shown)
    findings.changes.push({
      at: shown.place().at,
      was: 'the whole file',
      why: 'left out: GET /config has what is in force',
    });
  const tags = (cluster?.members ?? []).map(
    (member, index) =>
      [`patroni${index + 1}`, answer('GET /cluster', member.tags ?? {}, [member.name, 'tags'])] as const,
  );
  return { current: cluster ? answer('GET /config', cluster.config) : shown, tags: new Map(tags) };
}

/** What none of the sources says. */
function noteUnknown(
  { rest, haproxy, running }: { rest: unknown; haproxy: unknown; running: Running | undefined },
  known: { files: number; members: number },
  findings: Findings,
): void {
  const { files, members } = known;
  const countsFiles = rest === undefined && haproxy === undefined;
  if (countsFiles)
    findings.assume(
      'number of nodes',
      `${files > 1 ? 'one for each file' : 'three'}; give --patroni once for each node`,
    );
  if (files > 0 && (files < members || (countsFiles && files === 1)))
    findings.assume(
      "the other nodes' files",
      'the same, but for addresses, tags and recovery_conf; give --patroni once for each node',
    );
  if (rest === undefined && files > 1 && files < members)
    findings.assume('number of nodes', `${members}: each server of HAProxy is a node, also one without a file`);
  if (rest === undefined && running?.patroni === undefined && running?.postgresql === undefined)
    findings.assume('versions', "yours behave as the twin's, which are Debian's; --running names yours");
}

/** Each difference once: first those that can change a result, then assumptions, then routine ones. */
function inOrder(changes: readonly Change[]): Change[] {
  const rank = ({ routine, at }: Change): number => (routine ? 2 : Number(at === 'not known'));
  const distinct = new Map(changes.map((change) => [JSON.stringify(change), change]));
  return [...distinct.values()].toSorted((a, b) => rank(a) - rank(b));
}
