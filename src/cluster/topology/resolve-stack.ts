import { UsageError } from '../../core/errors.js';
import { loadProfile } from './profile.js';
import type { WrittenPassThrough } from './pass-through-settings.js';
import type { CustomParts } from './custom-parts.js';
import { otherSettings, type WrittenPackages } from './packages.js';
import { chosenSettings, replicationProblem } from './replication.js';
import type { ReplicationMode } from './replication-modes.js';
import { membersOf, timersOf } from './programs/etcd/member.js';
import type { ProjectDescription } from './project.js';
import { resolveSettings, type SettingOverrides, type StackSettings } from '../components/settings.js';
import { topologyOf, type Topology } from './topology.js';
import { versionProblems } from './versions.js';

interface StackNames extends CustomParts {
  topology: string;
  profile: string;
  clusterName?: string | undefined;
  replication?: ReplicationMode | undefined;
  settings?: SettingOverrides;
  routes?: readonly string[] | undefined;
  project?: ProjectDescription | undefined;
}

/** A stack as it is brought up. */
export interface ResolvedStack {
  topology: Topology;
  settings: StackSettings;
}

/**
 * The topology and the settings of a stack, from the names in a scenario or on a command line.
 * @throws UsageError for an unknown name, or for settings that Patroni or etcd would not run as they are.
 */
export async function resolveStack(named: StackNames & WrittenPassThrough & WrittenPackages): Promise<ResolvedStack> {
  const settings = resolveSettings(await loadProfile(named.profile), chosenSettings(named), otherSettings(named));
  const topology = await topologyOf(named);
  const problem = named.replication === undefined ? null : replicationProblem(named.replication, topology);
  if (problem !== null) throw new UsageError(problem, { code: 'SETTINGS_REFUSED' });
  // The user's own etcd runs with the timers of its files, whatever a profile says.
  const timers = timersOf(membersOf(named.programs).flatMap((one) => (one.isWhole ? [one.settings] : [])));
  const { clusterName: scope } = named;
  return { topology: scope === undefined ? topology : { ...topology, scope }, settings: { ...settings, ...timers } };
}

/** What these stacks need images for. Those that their versions cannot run are left out: their runs are skipped. */
export function imageNeeds(stacks: readonly ResolvedStack[]) {
  return stacks
    .filter((stack) => versionProblems(stack).length === 0)
    .map(({ topology, settings }) => ({ composeFiles: [topology.composeFile], packages: settings.packages }));
}
