import type { HaproxySource } from '../../cluster/components/haproxy/deployment/source.js';
import type { Running } from '../../cluster/components/known-bugs/bug.js';
import { filled } from '../../cluster/components/patroni/deployment/settings.js';
import { discoverCluster, type RunningCluster } from '../../cluster/components/patroni/discover.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import { readEnvFile, type EnvEntry } from '../../cluster/deployment/env-file.js';
import { openLocalFiles } from '../../cluster/deployment/file-system.js';
import {
  withHostFacts,
  type HostFacts,
  type NodeFacts,
  dropEnvironmentLines,
} from '../../cluster/deployment/host-facts.js';
import { loadDeployment, type Loading } from '../../cluster/deployment/load.js';
import { Members } from '../../cluster/deployment/members.js';
import type { LooseFiles } from '../../cluster/deployment/program-kind.js';
import { PROGRAM_KINDS } from '../../cluster/deployment/registry.js';
import { Findings, Section } from '../../cluster/deployment/section.js';
import type { Launch, Source } from '../../cluster/deployment/source.js';
import { overruledVersions, unusedOfEnv } from '../../cluster/deployment/unused-inputs.js';
import { withEtcdOfTwin } from '../../cluster/deployment/versions.js';
import { deriveReleasedKeys, type Change } from '../../cluster/topology/changes.js';
import type { Legend } from '../../cluster/topology/layout.js';
import { UsageError } from '../../core/errors.js';
import type { HttpEndpoint } from '../../core/http.js';
import { readUserText } from '../../core/user-text.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { OPTION_KEYS } from './folder/file-list.js';

type StackInput = NonNullable<ScenarioInput['stack']>;

/** Where the configuration comes from; at least one of them. */
export interface Sources {
  /** The REST API of one of its members. */
  rest?: HttpEndpoint | undefined;
  /** Paths. */
  patroni?: string | readonly string[] | undefined;
  showConfig?: string | undefined;
  envFile?: readonly string[] | undefined;
  /** Files and folders, as after `haproxy -f`. */
  haproxy?: string | readonly string[] | undefined;
  pgbouncer?: string | readonly string[] | undefined;
  /** One for each member or host. */
  etcd?: readonly string[] | undefined;
  keepalived?: readonly string[] | undefined;
  vipManager?: readonly string[] | undefined;
  /** HAProxy's port for writes, then that for reads. */
  via?: readonly string[] | undefined;
  /** What `--ssh` has read, in place of all those. */
  hosts?: HostFacts | undefined;
  /** What was found in folders, as `LooseFiles.paths`. */
  found?: Partial<Record<Launch['program'], LooseFiles['paths']>> | undefined;
  /** What a Compose project or an Ansible playbook deploys. */
  deployed?:
    | (Pick<Source, 'launches' | 'isComplete' | 'dynamic' | 'dcsHosts' | 'differences'> &
        Partial<Pick<Source, 'releases'>>)
    | undefined;
  /** The files of a folder that were left, and that may overrule those found. */
  differences?: readonly Change[] | undefined;
  /** What the REST API tells wins. */
  running?: Running | undefined;
}

export interface ImportedStack {
  source: Source;
  deployment: Loading;
  stack: StackInput;
  members: ReturnType<Members['list']>;
  origins: Findings['origins'];
  legend?: Legend;
  running?: Running;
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
    return await importSource(await readSource(sources, refusesBroken));
  } catch (error) {
    if (error instanceof UsageError && sources.hosts) error.message = dropEnvironmentLines(error.message);
    throw error;
  }
}

async function readSource(sources: Sources, refusesBroken: boolean): Promise<Source> {
  const { rest, hosts, via, showConfig, deployed } = sources;
  const envFiles = await Promise.all((sources.envFile ?? []).map(readEnvFile));
  const [fileSystem, findings] = [openLocalFiles(), new Findings()];
  const onHosts = hosts
    ? [hosts.nodes, hosts.proxies, hosts.poolers, hosts.etcd, hosts.keepalived, hosts.vipManager].flat()
    : [];
  // OLD PATH: all of them become launches.
  const launches = [
    ...(deployed?.launches ?? []),
    ...(onHosts as object[]).filter((one): one is Launch => 'fileSystem' in one),
  ];
  for (const { name, collect } of hosts ? [] : PROGRAM_KINDS) {
    const paths = [...(sources.found?.[name] ?? []), ...[sources[OPTION_KEYS[name]] ?? []].flat()];
    if (!deployed || paths.length > 0) launches.push(...(await collect({ paths, envFiles, fileSystem, findings })));
  }
  const told = launches.flatMap(({ program, release }) => (release === undefined ? [] : [[program, release]]));
  return {
    launches,
    hosts,
    via,
    refusesBroken,
    dcsHosts: deployed?.dcsHosts,
    isComplete: deployed?.isComplete ?? false,
    dynamic:
      showConfig === undefined
        ? (hosts?.saved ?? deployed?.dynamic)
        : { path: showConfig, text: await readUserText(showConfig, 'a patroni.yml') },
    cluster: rest === undefined ? hosts?.cluster : await discoverCluster(rest),
    releases: {
      ...(Object.fromEntries(told) as Running),
      ...deployed?.releases,
      ...sources.running,
      ...hosts?.running,
    },
    differences: [...(deployed?.differences ?? sources.differences ?? []), ...findings.changes],
    old: { sources, envFiles, env: hosts?.env ?? envFiles.flat() },
  };
}

/** Fills a deployment from a source, and derives its twin. @throws UsageError */
export async function importSource(source: Source): Promise<ImportedStack> {
  const findings = new Findings();
  const deployment = await loadDeployment(source, findings);
  const parts = PROGRAM_KINDS.map(({ translate }) => translate(deployment, findings));
  findings.refuseProblems();
  const { hosts, cluster, old } = source;
  const { parsed, nodes, patroni, etcd } = deployment;
  const texts = [
    parsed.patroni.texts ?? [],
    parsed.virtualIp.texts ?? [],
    parsed.haproxy.proxies.flatMap(({ launch }) => launch.files),
    parsed.pgbouncer,
  ].flat();
  const found = [
    ...unusedOfEnv(old.sources.envFile ?? [], parsed.patroni.envOfNodes ?? [], texts),
    ...overruledVersions(old.sources.running, nodes.releases),
    ...source.differences,
    ...findings.changes,
  ];
  const { settings: _settings, programs: _programs, ...keys } = Object.assign({}, ...parts) as StackInput;
  const stack: StackInput = {
    topology: nodes.topology.name,
    profile: PROFILE,
    ...(etcd.hasOwnFiles ? withEtcdOfTwin(nodes.packages) : nodes.packages),
    ...filled({ settings: Object.assign({}, ...parts.map(({ settings }) => settings)) as SettingOverrides }),
    ...keys,
    programs: parts.flatMap(({ programs = [] }) => programs),
    changes: inOrder(hosts ? withHostFacts(found, hosts) : found),
  };
  // OLD PATH: readers ask `deployment` instead.
  const read = {
    dynamic: patroni.dynamic as Section,
    nodes: nodes.files,
    env: old.env,
    haproxy: parsed.haproxy.haproxy,
    hosts,
    cluster,
    onHosts: nodes.onHosts,
  };
  const { names, places } = nodes.network.standIns;
  return {
    source,
    deployment,
    stack,
    members: nodes.members.list(),
    running: nodes.releases,
    origins: findings.origins,
    legend: { names, places },
    read,
  };
}

/** Each difference once: first those that can change a result, then assumptions, then routine ones. */
function inOrder(changes: readonly Change[]): Change[] {
  const rank = ({ routine, at }: Change): number => (routine ? 2 : Number(at === 'not known'));
  const distinct = new Map(changes.map(deriveReleasedKeys).map((change) => [JSON.stringify(change), change]));
  return [...distinct.values()].toSorted((a, b) => rank(a) - rank(b));
}
