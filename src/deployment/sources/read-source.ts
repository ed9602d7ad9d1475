import type { Running } from '../../cluster/components/known-bugs/bug.js';
import { discoverCluster } from '../../cluster/components/patroni/discover.js';
import { readEnvFile } from '../../cluster/source/env-file.js';
import { applyFacts, type Facts } from '../../cluster/source/facts.js';
import { openLocalFiles } from '../../cluster/source/file-system.js';
import { type HostFacts } from '../../cluster/source/host-facts.js';
import type { LooseFiles } from '../program-kind.js';
import { PROGRAM_KINDS } from '../registry.js';
import { Findings } from '../../cluster/source/section.js';
import type { Launch, Source } from '../../cluster/source/source.js';
import { type Change } from '../../cluster/topology/changes.js';
import { MOVERS } from '../../cluster/topology/programs/program.js';
import type { HttpEndpoint } from '../../core/http.js';
import {
  DEFAULT_SUITE,
  findPatroniRelease,
  findPostgresqlMajor,
  type Packages,
  type Suite,
} from '../../core/packages.js';
import { readUserText } from '../../core/user-text.js';
import { OPTION_KEYS } from './folder/file-list.js';
import { applyProxyUnits } from './proxy-units.js';

/** What a Compose service says of one container of a proxy, whichever file that reads. */
export type ProxyContainer = Pick<Launch, 'program' | 'host' | 'staysDown' | 'restartDelayMs' | 'restartPolicy'>;

/** Where the configuration comes from; at least one of them. */
export interface Sources extends Facts {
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
  /** The paths of the proxies' systemd units that were found there. */
  proxyUnits?: readonly string[] | undefined;
  /** What a Compose project or an Ansible playbook deploys. */
  deployed?:
    | (Pick<
        Source,
        'launches' | 'isComplete' | 'dynamic' | 'configCommands' | 'dcsHosts' | 'dcsAgents' | 'differences'
      > &
        Partial<Pick<Source, 'releases'>> & { proxyContainers?: readonly ProxyContainer[] })
    | undefined;
  /** The files of a folder that were left, and that may overrule those found. */
  differences?: readonly Change[] | undefined;
  /** What the REST API tells wins. */
  running?: Running | undefined;
  /** The options that choose the twin's packages. */
  packages?: Partial<Pick<Packages, 'versions' | 'patroniSource'>> & { suite?: Suite | undefined };
}

/** Reads all that the options name. @throws as importStack */
export async function readSource(sources: Sources, refusesBroken: boolean): Promise<Source> {
  const { rest, hosts, via, showConfig, deployed } = sources;
  const envFiles = await Promise.all((sources.envFile ?? []).map(readEnvFile));
  const [fileSystem, findings] = [openLocalFiles(), new Findings()];
  const onHosts = hosts
    ? [hosts.nodes, hosts.proxies, hosts.poolers, hosts.etcd, hosts.keepalived, hosts.vipManager].flat()
    : [];
  const launches: Launch[] = [...(deployed?.launches ?? []), ...onHosts];
  for (const { name, collect } of hosts ? [] : PROGRAM_KINDS) {
    const paths = [...(sources.found?.[name] ?? []), ...[sources[OPTION_KEYS[name]] ?? []].flat()];
    if (deployed && paths.length === 0) continue;
    launches.push(...placeInContainers(await collect({ paths, envFiles, fileSystem, findings }), deployed));
  }
  const told = launches.flatMap(({ program, release }) => (release === undefined ? [] : [[program, release]]));
  const source: Source = {
    launches: await applyProxyUnits(launches, sources.proxyUnits ?? []),
    hosts,
    via,
    refusesBroken,
    dcsHosts: deployed?.dcsHosts,
    configCommands: deployed?.configCommands,
    dcsAgents: hosts?.dcsAgents ?? deployed?.dcsAgents,
    isComplete: deployed?.isComplete ?? false,
    // A single file stands for all hosts.
    listedPrograms: MOVERS.filter((program) => (sources[OPTION_KEYS[program]]?.length ?? 0) > 1),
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
    chosen: readChosenReleases(sources.packages),
    differences: [...(deployed?.differences ?? []), ...(sources.differences ?? []), ...findings.changes],
    given: { envFiles: sources.envFile ?? [], releases: sources.running },
  };
  return applyFacts(source, sources);
}

/** A checkout has no number. Its name sorts after all numbers, so it counts as newer than any release that we know. */
function readChosenReleases({ suite, versions, patroniSource }: Sources['packages'] = {}): Source['chosen'] {
  const packages = { suite: suite ?? DEFAULT_SUITE, versions };
  const isChosen = (program: string): boolean => (versions?.[program] ?? suite) !== undefined;
  const release = isChosen('patroni') ? findPatroniRelease(packages) : undefined;
  return {
    patroni: patroniSource === undefined ? release : 'from your checkout',
    postgresql: isChosen('postgresql') ? findPostgresqlMajor(packages) : undefined,
  };
}

/** One configuration that stands in for that of a Compose service runs in each container of that service. */
function placeInContainers(loose: readonly Launch[], deployed: Sources['deployed']): readonly Launch[] {
  const [only, second] = loose;
  if (!only || second || deployed?.launches.some(({ program }) => program === only.program)) return loose;
  const containers = deployed?.proxyContainers?.filter(({ program }) => program === only.program) ?? [];
  return containers.length > 0 ? containers.map((container) => ({ ...only, ...container })) : loose;
}
