import type { Edit, Setting } from '../cluster/source/edit.js';
import type { FileNode, Files } from '../deployment/files.js';
import { type Fix, SEVERITIES, type Severity } from '../deployment/fix.js';
import type { Assumption } from '../cluster/source/origin.js';
import type { DeadRoute } from '../cluster/state/reading.js';
import type { WalTrouble } from '../cluster/state/wal-troubles.js';
import type { ConfigurationName } from '../cluster/topology/changes.js';
import type { Sign } from '../history/no-cluster.js';
import type { ClusterState } from './cluster-state.js';
import type { Promises } from '../verdict/hazards/promises.js';
import type { TimedConfiguration } from '../verdict/model/adviser.js';
import type { HarmKind } from '../verdict/hazards/harms.js';
import type { CheckName } from '../verdict/checks/index.js';

/** What the sessions of a route have shown since the last look. */
export interface RouteState {
  /** Null for a single target without a name. */
  name: string | null;
  /** Sessions for writes that a read-only node answered. */
  onReplica: number;
  /** Those that a primary answered. */
  onPrimary: number;
  /** The `host=` of a PgBouncer's entry, where the route leads to one that tells us. */
  pgbouncerHosts: string | null;
}

/** The longest outage, and the most seconds of acknowledged writes, that the user accepts to lose. */
export interface Objectives {
  rtoMs?: number | undefined;
  rpoMs?: number | undefined;
}

/** What rules look at. `audit` takes it from files, `watch` from a running cluster. */
export interface Subject {
  configuration: TimedConfiguration;
  promises: Promises;
  objectives: Objectives;
  /** The dynamic configuration as it is written, before Patroni makes it fit. */
  stored?: Pick<ClusterState, 'storedTimes' | 'misread'> | undefined;
  files?: Files | undefined;
  /** The lasting ones of a running cluster. */
  walTroubles?: readonly WalTrouble[] | undefined;
  live?: { cluster: ClusterState; routes: readonly RouteState[] };
}

/** What a drill puts a cluster in. `leader-gone`: for good, so that another node has to take over. */
export type Situation =
  | 'leader-gone'
  | 'leader-silent'
  /** The silent leader lives on. */
  | 'leader-cut'
  | 'leader-demotes'
  | 'host-lost'
  | 'leader-site-lost'
  | 'other-site-lost'
  | 'network-blip'
  | 'patroni-hangs'
  | 'patroni-dies'
  /** What becomes of the leader's killed Patroni is up to its unit. */
  | 'unit-decides'
  | 'postgres-dies'
  | 'handover'
  | 'each-node-leads'
  | 'divergence'
  | 'standby-gone'
  | 'standby-silent'
  | 'replica-behind'
  | 'consumer-moves'
  | 'proxy-lost'
  | 'holder-lost'
  | 'dcs-gone'
  | 'dcs-member-gone'
  | 'dcs-stalls';

/** A harm by which a mistake shows. Its fix is tried in the first of the situations that has shown it. */
export interface Symptom {
  harm: HarmKind;
  /** Absent: whatever a drill does. */
  when?: readonly Situation[];
  unless?: readonly Situation[];
  /** Only where the run has found this known bug. */
  bug?: string;
  /** Only a harm that lasted until the heal, or only one that ended by itself. */
  lastsUntilHeal?: boolean;
  /** Only an outage that the run explains by the timers that ran in it. */
  isOfTimers?: true;
  /** Only an outage in which the run has measured a long crash recovery. */
  isOfRecovery?: true;
  /** Of a `failed-check`: the check that fails. */
  check?: CheckName;
  /** Whether such a drill shows it, where the settings tell. Absent: it may. */
  isExpected?: boolean | undefined;
}

export const SEVERITY_TITLES: Readonly<Record<Severity, string>> = {
  'data-loss': 'loses data or makes two primaries',
  'no-failover': 'no failover',
  outage: 'a longer outage',
  advice: 'advice',
};

/** Sorts the gravest first. */
export function bySeverity(a: { severity: Severity }, b: { severity: Severity }): number {
  return SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity);
}

export interface Warning {
  /** The name of its problem. */
  about: string;
  /** The member, route or value, where one problem can have several warnings at a time. */
  of?: string;
  /** What is wrong, as a sentence of at most 60 characters without its full stop. It stands for `text` in a list. */
  title: string;
  /** The worst that follows for this cluster from what is known of it. */
  severity: Severity;
  /** The reason with which the user has accepted it. No rule sets this. */
  accepted?: string | undefined;
  /** What is wrong. It gives no advice: that is a `fix`, which has its precondition and cost. */
  text: string;
  /** The source does not tell. It counts only if a drill shows its harm. */
  isGuess?: boolean;
  /** It holds only if this assumption does, so it leaves objectives undecided instead of ruling them out. */
  restsOn?: Assumption | undefined;
  /** The test cluster does what `restsOn` assumes, so its outage proves nothing. `denial` is the reason to accept it. */
  actedOut?: { question: string; denial: string };
  /** The only configurations that can make it wrong. A doubt about any other leaves it certain. */
  reads?: readonly ConfigurationName[] | undefined;
  /** Of a guess: what the audit lists as assumed in its place. */
  assumption?: string;
  /** It goes beyond another rule's fix, which is worth making even where this one's cannot be made. */
  isRefinement?: boolean;
  /** It only weakens the setting that brings it about, so it is no reason to go without that setting. */
  isMilderThanWithout?: boolean | undefined;
  /** The setting to blame; by default the first that the fix changes. */
  cause?: Setting | undefined;
  /** The same setting in the files of further hosts. */
  otherCauses?: readonly Setting[] | undefined;
  /** The settings that Patroni ignores where they stand, each with the edit that puts its value in force. */
  ignored?: readonly { setting: Setting; text: string; move: Edit & { of: 'dynamic' } }[];
  /** What a run says in place of `text`, if that has an estimate which the run measures. */
  textOfRun?: string;
  symptoms?: readonly Symptom[];
  /** The routes that it cuts off while certain members lead. Runs on a user's cluster need consent to promote those. */
  deadRoutes?: readonly DeadRoute[] | undefined;
  /**
   * How the mistake reads in a harm's line of a log, or in the setting that the line points to. A harm that has a line or
   * a setting is explained only by a mistake that fits them, or that has its `sign`.
   */
  logged?: RegExp | undefined;
  sign?: Sign | undefined;
  fix?: Fix | undefined;
  /** In sentences. */
  whyNoFix?: string | undefined;
  /** An objective that the settings alone rule out. It is missed also where the user has given it no limit. */
  rulesOut?: 'rto' | 'rpo' | 'one-primary' | undefined;
  /** The only situations in which it rules that out; by default those of its symptoms, or all if it has none. */
  rulesOutIn?: readonly Situation[] | undefined;
  /** It does not rule that out in a failure that also has one of these. */
  rulesOutUnless?: readonly Situation[] | undefined;
  /** It rules the RTO out by our model of a failure that a run can measure at its worst. That measurement then decides. */
  isEstimate?: boolean | undefined;
  /** The longest outage that it foretells. */
  outageMs?: number;
  /** The same after its fix. */
  fixedOutageMs?: number | undefined;
  /** It can cause an outage beyond the RTO that no drill shows, so the forecast has the RTO at risk. */
  canMissRto?: true;
  /** No setting reaches that objective. */
  isUnreachable?: boolean;
}

/** What a rule says. It has a fix, or says why not. */
export type Found = Omit<Warning, 'about'> & Remedy;
export type Remedy = { fix: Fix } | { whyNoFix: string };

/** All that we know of one way in which a cluster fails. */
export interface Problem {
  /** Users accept a warning by it, so it never changes. */
  name: string;
  /** The rule: its condition, text and fix. Absent where no setting avoids the problem. */
  warn?: (subject: Subject) => Found | Found[] | undefined;
}

/** A problem that has only a rule. */
export function rule(name: string, warn: NonNullable<Problem['warn']>): Problem {
  return { name, warn };
}

/** Says which configurations a problem's warnings rest on, unless a warning names its own. */
export function reading(reads: readonly ConfigurationName[], problem: Problem): Problem {
  const warn = (subject: Subject): Found[] =>
    [problem.warn?.(subject) ?? []].flat().map((found) => ({ ...found, reads: found.reads ?? reads }));
  return { ...problem, warn };
}

/** The symptoms of a mistake that is there whatever a drill does. */
export function inAnyDrill(...harms: Exclude<HarmKind, 'failed-check'>[]): Symptom[] {
  return harms.map((harm) => ({ harm }));
}

/** The symptom of a mistake that fails one of the judge's checks, whatever a drill does. */
export function failing(check: CheckName): Symptom {
  return { harm: 'failed-check', check };
}

/** A node stays out of the cluster. */
export const STAYS_OUT: readonly Symptom[] = [...inAnyDrill('stuck'), failing('convergence')];

/** An old leader that has diverged cannot be rewound. */
export const STAYS_DIVERGED: Symptom = { harm: 'stuck', when: ['divergence'], isExpected: true };

/** Returns what a warning says about a pg_rewind that cannot run. In strict mode, the worst case then has no end. */
export function judgeLackOfRewind(
  { configuration, objectives }: Subject,
  text: string,
): Pick<Found, 'text' | 'rulesOut' | 'rulesOutIn' | 'rulesOutUnless'> {
  if (!configuration.awaitsRewind || objectives.rtoMs === undefined) return { text };
  return {
    text: `${text}. A standby that is ahead of the new leader cannot follow it either, and with synchronous_mode_strict writes then stay down`,
    rulesOut: 'rto',
    rulesOutIn: ['leader-gone'],
    rulesOutUnless: ['leader-demotes'],
  };
}

/** Only failsafe mode survives the loss of the DCS. */
export const LASTING_OUTAGE: Symptom = {
  harm: 'outage',
  unless: ['dcs-gone'],
  lastsUntilHeal: true,
};

/** A replica cannot stream. Only in synchronous mode does that keep it from taking over, or stop commits. */
export function cannotStream({ configuration: { patroni } }: Subject): Symptom[] {
  return [...inAnyDrill('no-cluster', 'no-lead'), ...STAYS_OUT, ...(patroni.synchronousMode ? [LASTING_OUTAGE] : [])];
}

/** The `deadRoutes` of a warning about one route. Nodes that cannot become the leader are left out. */
export function deadUnder(route: string, nodes: readonly Pick<FileNode, 'label' | 'mayLead'>[]): DeadRoute[] {
  const leaders = new Set(nodes.filter(({ mayLead }) => mayLead).map(({ label }) => label));
  return leaders.size > 0 ? [{ route, leaders: [...leaders] }] : [];
}

/** The `deadRoutes` of a warning that is made of several. */
export function mergeDeadRoutes(warnings: readonly Pick<Warning, 'deadRoutes'>[]): DeadRoute[] | undefined {
  const leadersByRoute = new Map<string, Set<string>>();
  for (const { route, leaders } of warnings.flatMap(({ deadRoutes = [] }) => deadRoutes))
    leadersByRoute.set(route, new Set([...(leadersByRoute.get(route) ?? []), ...leaders]));
  const merged = [...leadersByRoute].map(([route, leaders]) => ({ route, leaders: [...leaders] }));
  return merged.length > 0 ? merged : undefined;
}

/** A rule that needs the files, and has one warning at most. */
export function fileRule(name: string, check: (files: Files, subject: Subject) => Found | undefined): Problem {
  return rule(name, (subject) => subject.files && check(subject.files, subject));
}
