import type { Configuration } from '../../verdict/hazards/promises.js';
import { leaderOf, tagsOf, type ClusterState } from '../../rules/cluster-state.js';
import { describeClock } from '../../rules/kinds/members.js';
import { applyRules } from '../../rules/registry.js';
import type { RouteState, Warning } from '../../rules/rule.js';
import type { Running } from '../../cluster/components/known-bugs/bug.js';
import { statedReleases } from '../../cluster/components/known-bugs/find.js';
import type { WalTrouble } from '../../cluster/state/wal-troubles.js';
import { usesEtcd } from '../../verdict/measure/cluster/software.js';
import { notesOnBugs } from '../../rules/kinds/known-bugs.js';

export type { RouteState, Warning } from '../../rules/rule.js';

/** What the command line tells. */
interface Stated {
  running?: Running | undefined;
  dcs?: readonly { role: string }[];
}

/** What the rules say of a running cluster; each with what to do. */
export function warningsOf(
  cluster: ClusterState,
  routes: readonly RouteState[],
  stated: Stated = {},
  walTroubles: readonly WalTrouble[] = [],
): Warning[] {
  const subject = { configuration: configurationOf(cluster, stated), objectives: {}, stored: cluster };
  return applyRules({ ...subject, walTroubles, live: { cluster, routes } }).filter(({ isGuess }) => !isGuess);
}

export function notesOf(cluster: ClusterState, stated: Stated): string[] {
  return notesOnBugs(configurationOf(cluster, stated));
}

function configurationOf(cluster: ClusterState, { running, dcs = [] }: Stated): Configuration {
  const { patroni, members, usesRewind } = cluster;
  const rewind = members.some(({ canRewind }) => canRewind === false) ? 'no-hints' : 'rewinds';
  return {
    patroni,
    version: (leaderOf(cluster) ?? members[0])?.version ?? '',
    software: {
      releases: { ...statedReleases(running), patroni: members.map(({ version }) => version || running?.patroni) },
      usesEtcd: usesEtcd(dcs),
      databaseNodes: members.length,
      synchronousNodeCount: cluster.synchronousNodeCount,
    },
    nodes: members.map((member) => ({ name: member.name, label: member.name, tags: tagsOf(member) })),
    rewind: usesRewind ? rewind : 'off',
  };
}

/**
 * A line of the report for the clock of each member, however little it is off. All times of the report are ours; those
 * in the logs of a member are not.
 */
export function clocksOf({ members }: Pick<ClusterState, 'members'>): Record<string, string> {
  const lines = members.flatMap(({ name, clock }) =>
    clock ? [[`clock of ${name}`, `${describeClock(clock)} the times of this report`] as const] : [],
  );
  return Object.fromEntries(lines);
}
