import { DCS_OF_PODS, findDcs, recordedDcs } from '../../cluster/components/dcs-models.js';
import { readStackFile } from '../../cluster/components/haproxy/edit-file.js';
import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import { dynamicConfig } from '../../cluster/components/patroni/dynamic-settings.js';
import { readTags } from '../../cluster/components/patroni/tags.js';
import { haproxyTimeMs } from '../../cluster/components/settings-table.js';
import { membersAt } from '../../cluster/components/sites.js';
import { needsDcs } from '../programs/vip-manager/follow.js';
import { resolveStack, type ResolvedStack } from '../../cluster/topology/resolve-stack.js';
import { usesSetting, type Topology } from '../../cluster/topology/topology.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { FailureMode } from '../../history/failure-mode.js';
import { dcsInForce, programsInForce, readStatusInterval } from '../../run/config/effective.js';
import { patroniInForce } from '../../run/config/in-force.js';
import { hasAddedProxy } from '../../scenario/file/added-proxy.js';
import { writtenIn } from '../../verdict/measure/cluster/configuration.js';
import { predict } from '../../verdict/model/predictions.js';
import type { TimedConfiguration } from '../../verdict/model/adviser.js';
import { boundsOf, LOAD } from './bounds.js';
import { consumerSlotOf } from './consumer-stack.js';
import { entranceOf, listSingleProxies } from './entrance.js';
import { labelOf, type Input, type Stack, findDeployment } from './input.js';
import { versionOf } from './places.js';
import { type Software } from '../../cluster/components/known-bugs/bug.js';
import { statedReleases } from '../../cluster/components/known-bugs/find.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { isTruthy } from '../../cluster/components/patroni/values.js';
import type { ProgramsInForce } from '../../history/effective-config.js';
import { exposureOf, usesEtcd } from '../../verdict/measure/cluster/software.js';
import { isSince, SITES_SINCE } from '../../cluster/components/patroni/versions.js';
import { listSites } from '../../cluster/topology/layout-sites.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import { judgeCommits } from '../../cluster/state/commits.js';

/** What the rules and the promises go by. Of a compose project, only the settings of the table are known. */
export async function configurationOf(input: Input): Promise<TimedConfiguration> {
  const { stack } = input;
  const resolved = await resolveWithKeys(stack);
  const { topology, settings } = resolved;
  const version = versionOf(input);
  const config = expectedConfig(stack, resolved, version);
  const dcs = findDcs(topology.services);
  const nodes = membersAt(topology.services);
  const { haproxy } = config;
  const { keepalived, vipManager } = findDeployment(input).virtualIp;
  const ofStack = writtenIn(stack, nodes, config.patroni.ttlMs);
  const commits = input.wal?.commits ?? stack.project?.commits;
  const written = { ...ofStack, commitsWait: judgeCommits(commits) ?? ofStack.commitsWait };
  return {
    patroni: config.patroni,
    version,
    software: {
      ...softwareOf(input, hasOwnProxy(stack) ? config : {}, topology),
      databaseNodes: nodes.length,
      repairsDiverged: written.rewind !== 'off' && written.rewind !== 'no-hints',
    },
    nodes: nodes.map((name) => ({ name, label: labelOf(input, name), tags: readTags(stack.tags?.[name], version) })),
    ...readSites(stack, version, settings.synchronousNodeCount),
    dcsMembers: dcs?.members,
    isDcsOfPods: dcs?.model.name === DCS_OF_PODS,
    dcsInForce: config.dcs,
    proxy:
      haproxy && hasOwnProxy(stack)
        ? {
            ...haproxy,
            ...(keepsSessions(stack) && { onMarkedDown: '' }),
            timeoutServerMs: haproxyTimeMs(settings.haproxyTimeoutServer),
          }
        : undefined,
    ...boundsOf({ stack, keepalived, version }, resolved, config, written.commitsWait),
    addressNeedsDcs: vipManager.some((one) => needsDcs(one.config)),
    entrance: entranceOf(input),
    singleProxies: listSingleProxies(input),
    // The death of a container's only program is the death of its host, which has a drill of its own.
    isStandbyCluster: stack.layout?.isStandbyCluster,
    consumerSlot: consumerSlotOf(input),
    skippingCommits: commits?.skipping,
    ...written,
  };
}

function readSites({ layout, patroni }: Stack, version: string, standbyCount: number): Pick<Configuration, 'sites'> {
  const programs = listSites(layout);
  if (programs.size === 0) return {};
  const nodes = isSince(version, SITES_SINCE) ? Object.entries(layout?.nodes ?? {}) : [];
  const ofPatroni = Object.fromEntries(nodes.map(([node, { site }]) => [node, site]));
  return { sites: { programs, ofPatroni, crossSite: readDynamicConfig(patroni).synchronous_cross_site, standbyCount } };
}

/** The judge's upper bound of the write outage when the leader fails in that way. */
export async function outageBoundMs(input: Input, mode: FailureMode): Promise<number> {
  const resolved = await resolveWithKeys(input.stack);
  const config = expectedConfig(input.stack, resolved, versionOf(input));
  const dcs = findDcs(resolved.topology.services) ?? recordedDcs();
  const patroniVersion = versionOf(input);
  return predict({ config, dcs, writePacingMs: 1000 / LOAD.writesPerSecond, mode, patroniVersion }).outage.maxMs;
}

/** The configuration that a run of the stack will find in force. */
function expectedConfig(stack: Stack, { topology, settings }: ResolvedStack, version: string): EffectiveConfig {
  const [name = ''] = stack.routes ?? Object.keys(topology.routes);
  const hosts = membersAt(topology.services).length;
  const route = { name, router: topology.routes[name]?.router ?? name, write: '', read: '', hosts };
  return {
    ...{ kind: 'config', id: 0, t: 0, unc: 0, src: 'audit' },
    patroni: {
      ...patroniInForce(readDynamicConfig({ ...stack.patroni, ...dynamicConfig(settings) }), version),
      ...readStatusInterval(stack),
    },
    route,
    ...dcsInForce(
      settings,
      topology,
      stack.project || !usesSetting(topology, 'etcdElectionMs') ? stack.settings : undefined,
    ),
    ...programsInForce(settings, topology, stack),
  };
}

/** Otherwise the twin has the proxy of its profile, which is not the user's to fix. */
function hasOwnProxy({ settings, changes }: Stack): boolean {
  if (hasAddedProxy({ changes })) return false;
  return Object.keys(settings).some((name) => name.startsWith('haproxy') && name !== 'haproxyWorkaround');
}

/** The table of settings has only the options of the first server. */
function keepsSessions({ haproxy = '' }: Stack): boolean {
  return readStackFile(haproxy)?.write.servers.some(({ options }) => !options.includes('shutdown-sessions')) ?? false;
}

/** Patroni's other clients for which a twin has etcd3. */
const REPLACED_BY_ETCD = ['etcd', 'kubernetes', 'raft'];

/** What the user runs. `own`: the settings of their proxy, if they have named one. */
function softwareOf({ stack, imported, running }: Input, own: ProgramsInForce, { services }: Topology): Software {
  const files = [...(imported?.deployment.nodes.files.values() ?? [])];
  const isReplaced = files.some(({ values }) => REPLACED_BY_ETCD.some((section) => section in values));
  return {
    ...exposureOf(stack, own),
    releases: statedReleases(running),
    usesEtcd: !isReplaced && usesEtcd(services),
    usesEtcdApi2: files.some(({ values }) => 'etcd' in values),
    logsInToEtcd: files.some(({ values }) => isTruthy(valueAt(values, ['etcd3', 'username']))),
  };
}

/** Rules know a node by its key, as the stack does. */
function resolveWithKeys(stack: Input['stack']): ReturnType<typeof resolveStack> {
  return resolveStack({ ...stack, nodeNames: undefined });
}
