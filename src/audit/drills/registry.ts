import { consumerFollows } from './consumer-follows.js';
import { dcsLost } from './dcs-lost.js';
import { dcsMemberLost } from './dcs-member-lost.js';
import { fitted, type Drill, type DrillKind, type RealCluster } from './define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { diskStalls } from './disk-stalls.js';
import { divergedLeaderReturns } from './diverged-leader-returns.js';
import { everyNodeLeads } from './every-node-leads.js';
import { holderDies } from './holder-dies.js';
import { hostDiesWithDcsMember } from './host-dies-with-dcs-member.js';
import { hostDies } from './host-dies.js';
import { leadReturns } from './lead-returns.js';
import { leaderStops } from './leader-stops.js';
import { patroniFrozen } from './patroni-frozen.js';
import { patroniKilled } from './patroni-killed.js';
import { postgresqlCrashes } from './postgresql-crashes.js';
import { proxyDies } from './proxy-dies.js';
import { replicaLags } from './replica-lags.js';
import { shortCut } from './short-cut.js';
import { shortDcsStall } from './short-dcs-stall.js';
import { silentCut } from './silent-cut.js';
import { standbyLost } from './standby-lost.js';
import { switchover } from './switchover.js';

/** The drills that users choose from, the longest first: twins run them in this order, after those of warnings. */
export const DRILLS: readonly DrillKind[] = [
  hostDiesWithDcsMember,
  everyNodeLeads,
  silentCut,
  patroniFrozen,
  divergedLeaderReturns,
  hostDies,
  holderDies,
  consumerFollows,
  patroniKilled,
  switchover,
  leaderStops,
  standbyLost,
  dcsLost,
  dcsMemberLost,
  diskStalls,
  postgresqlCrashes,
  proxyDies,
  replicaLags,
  shortCut,
  shortDcsStall,
];

/** The drill of a result. @throws Error for a name that no release has had. */
export function drillNamed(name: string): DrillKind {
  const kind = [...DRILLS, leadReturns].find((one) => one.name === name);
  if (!kind) throw new Error(`there is no drill ${name}`);
  return kind;
}

/** The drills that fit a twin. */
export function twinDrills(standard: Standard): Drill[] {
  return DRILLS.flatMap((kind) => {
    const course = kind.isOnlyReal ? undefined : kind.course(standard);
    return course ? fitted(kind, course) : [];
  });
}

/** The drills that do not apply to a cluster for a reason that is worth telling. */
export function absentDrills(standard: Standard): { name: string; reason: string }[] {
  return DRILLS.flatMap(({ name, whyNot }) => {
    const reason = whyNot?.(standard);
    return reason === undefined ? [] : [{ name, reason }];
  });
}

/** The ways to do a drill on a user's cluster, the best first; none where it does not apply. */
export function waysOn(kind: DrillKind, cluster: RealCluster): Drill[] | 'twin-only' {
  const twin = kind.course(cluster);
  const courses = twin ? (kind.onCluster?.(twin, cluster) ?? [twin]) : [];
  return courses === 'twin-only' ? courses : courses.map((course) => fitted(kind, course));
}

/** The run that ends a game day. */
export function closingDrill(cluster: RealCluster): Drill {
  const ways = waysOn(leadReturns, cluster);
  const [way] = ways === 'twin-only' ? [] : ways;
  if (!way) throw new Error('the switchover back has no steps');
  return way;
}

/** No configuration survives a drill without a remedy, so the lack of its result changes no answer. */
export function isDeciding(name: string): boolean {
  return drillNamed(name).noRemedy === undefined;
}
