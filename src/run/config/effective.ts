import { parseInteger } from '../../cluster/components/patroni/values.js';
import { readAdmission, readVrrpTimers } from '../../cluster/topology/programs/admission.js';
import { retry } from '../../core/wait.js';
import type { ProgramsInForce } from '../../history/effective-config.js';
import type { EffectiveConfig } from '../../history/events.js';
import { findDcs } from '../../cluster/components/dcs-models.js';
import { readCheckTiming } from '../../cluster/components/haproxy/file-settings.js';
import { patroniConfig } from '../../cluster/components/patroni/client.js';
import { loadRoute, recordsOf } from '../../cluster/components/routers.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { refuseUnknownSettings } from '../../cluster/topology/versions.js';
import { SETTING_ROWS } from '../../cluster/components/settings-table.js';
import { settingsOnRoute, type SettingOverrides, type StackSettings } from '../../cluster/components/settings.js';
import { usesSetting, type Topology } from '../../cluster/topology/topology.js';
import { patroniNodes, type Cluster } from '../../cluster/components/cluster.js';
import { patroniInForce, valuesInForce, type Ask } from './in-force.js';
import { clientOf } from '../load/targets.js';

/**
 * The configuration in force, and the routes of the run. Patroni's comes from its REST API, with the minimum values
 * that it applies silently. That of a program without such an API is the one of its start or of the reload before this
 * run.
 * @throws UsageError for settings that the running versions do not have.
 */
export async function effectiveConfig(
  cluster: Cluster,
  { stack, load }: Pick<Scenario, 'stack' | 'load'>,
  settings: StackSettings,
): Promise<Omit<EffectiveConfig, 'kind' | 'id' | 't' | 'unc' | 'src'>> {
  const { routes, project, settings: found } = stack;
  const [member] = patroniNodes(cluster);
  if (!member) throw new Error('a stack without a Patroni node');
  refuseUnknownSettings(settings, cluster);
  const config = await retry(`the configuration from ${member.name}`, () => patroniConfig(member));
  // Only our own images have the workaround.
  const unset = project && { haproxyWorkaround: undefined };
  const inForceOn = ({ route }: Pick<ReturnType<typeof loadRoute>, 'route'>) =>
    programsInForce({ ...settingsOnRoute(settings, route), ...unset }, cluster.topology, stack);
  return {
    patroni: { ...patroniInForce(config, cluster.versions.patroni), ...readStatusInterval(stack) },
    ...(cluster.pooler && { pooler: cluster.pooler }),
    ...dcsInForce(settings, cluster.topology, project && found),
    ...inForceOn(loadRoute(cluster, routes)),
    ...recordsOf(cluster, routes, clientOf(load), inForceOn),
  };
}

/**
 * What decides when the DCS has a leader again, and when it ends a session.
 * @param users What is known of a user's cluster. The profile's timers say nothing of its DCS.
 */
export function dcsInForce(
  settings: StackSettings,
  topology: Topology,
  users?: SettingOverrides,
): Pick<EffectiveConfig, 'dcs'> {
  const electionMs = usesSetting(topology, 'etcdElectionMs') ? (users ?? settings).etcdElectionMs : undefined;
  if (electionMs !== undefined)
    return { dcs: { electionMs, ...(topology.twin?.dcsApi === 2 && { lacksLeases: true }) } };
  const dcs = findDcs(topology.services)?.model.readInForce?.(settings, topology, users) ?? {
    ...(users && { isUnread: true }),
  };
  return Object.keys(dcs).length === 0 ? {} : { dcs };
}

/** What the programs beside Patroni run with, by the settings and by the user's own files. */
export function programsInForce(
  settings: SettingOverrides,
  topology: Topology,
  { haproxy: proxyFile, programs: own = [] }: Pick<Scenario['stack'], 'haproxy' | 'programs'> = {},
): ProgramsInForce {
  const inForce = SETTING_ROWS.filter(([name, row]) => row.historyKey !== undefined && usesSetting(topology, name));
  const components = new Set(inForce.map(([, { component }]) => component));
  const others = [...components].filter((component) => component !== 'patroni');
  const ask: Ask = (name) => (usesSetting(topology, name) ? settings[name] : undefined);
  const programs: ProgramsInForce = Object.fromEntries(others.map((one) => [one, valuesInForce(one, ask)]));
  if (programs.haproxy && proxyFile !== undefined) Object.assign(programs.haproxy, readCheckTiming(proxyFile));
  const vrrp = readVrrpTimers(own);
  if (programs.vip) Object.assign(programs.vip, readAdmission(own), vrrp && { vrrp });
  return programs;
}

/** The longest wal_receiver_status_interval of any node, if the stack sets one. */
export function readStatusInterval({ postgresql, local = {} }: Scenario['stack']): { statusIntervalMs?: number } {
  const written = [postgresql, ...Object.values(local).map(({ parameters }) => parameters)];
  const seconds = written.flatMap((one) => parseInteger(one?.['wal_receiver_status_interval'], 's') ?? []);
  if (seconds.length === 0) return {};
  return { statusIntervalMs: seconds.includes(0) ? 0 : 1000 * Math.max(...seconds) };
}
