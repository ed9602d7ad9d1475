import { modelOf } from '../../cluster/components/router-models.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { tellingCheck } from '../../verdict/checks/verdict.js';
import type { HarmKind } from '../../verdict/hazards/harms.js';
import type { Drill } from '../drills/define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { demands } from '../twin/expectations.js';
import * as read from './readings.js';
import type { Measure } from '../result.js';
import { withStakes } from './stakes.js';
import { withUsersNames } from './users-names.js';
import { findCheck, hasTag, type CheckName } from '../../verdict/checks/index.js';
import type { Check } from '../../verdict/checks/result.js';

/** A run's checks, sorted by the harm that they are about. A harm is a failed check, and its absence takes a pass. */

interface Topic {
  kind: HarmKind;
  /** The judge makes these of every run that has the topic. */
  checks: readonly CheckName[];
  /** It makes these only of some. */
  more?: readonly CheckName[];
  /** Absent: every drill has it. */
  isOf?: (drill: Drill, result: RunResult) => boolean;
  read: (result: RunResult, isHarm: boolean) => read.Reading | read.Reading[];
}

const leads = ({ steps }: Drill): boolean => steps.some((step) => 'lead' in step);

const failsOver = (drill: Drill): boolean => demands(drill, 'takeover');

const TOPICS: readonly Topic[] = [
  { kind: 'split-brain', checks: ['stale-writes', 'routed-split-brain'], read: read.splitBrain },
  { kind: 'misroutes', checks: ['misroutes'], read: read.misroutes },
  { kind: 'loss', checks: ['lost-writes'], more: ['clients'], read: read.loss },
  { kind: 'outage', checks: ['write-outage'], more: ['routes'], isOf: (one) => !failsOver(one), read: read.outage },
  { kind: 'outage', checks: ['write-outage'], more: ['routes', 'leader'], isOf: failsOver, read: read.outage },
  {
    kind: 'hang',
    checks: ['hung-sessions'],
    more: ['clients'],
    isOf: (_, { drill }) => !!drill?.hang,
    read: read.hang,
  },
  { kind: 'unanswered', checks: ['never-answered'], read: read.unanswered },
  {
    kind: 'read-outage',
    checks: ['read-outage'],
    isOf: (one, { checks }) => demands(one, 'writes-return') && findCheck(checks, 'read-outage') !== undefined,
    read: read.readOutage,
  },
  {
    kind: 'failover',
    checks: ['leader', 'timeline'],
    isOf: (one) => demands(one, 'leader-stays'),
    read: read.failover,
  },
  {
    kind: 'stale-reads',
    checks: ['readers-leave'],
    isOf: (one) => demands(one, 'readers-leave'),
    read: read.staleReads,
  },
  {
    kind: 'stuck',
    checks: ['rejoin'],
    isOf: (one) => demands(one, 'old-leader-returns'),
    read: read.oldLeader,
  },
  ...(['no-lead', 'no-route', 'stuck'] as const).map((kind): Topic => {
    return { kind, checks: ['steps'], isOf: leads, read: (result, isHarm) => read.leads(kind, result, isHarm) };
  }),
];

/** What has to hold in a whole cluster, and has no topic of its own. */
const INVARIANTS: Topic = {
  kind: 'failed-check',
  checks: ['unexpected-writes', 'duplicated-writes', 'convergence'],
  more: ['answers', 'two-holders', 'amcheck', 'archive', 'archiving', 'subscriber', 'clients'],
  read: read.noFailedCheck,
};

/** All that a run has measured. One that was broken off has only the harms that it proves. */
export function measuresOf(result: RunResult, drill: Drill, standard: Standard): Measure[] {
  const measures = result.noCluster
    ? read.unformed(result.noCluster).map((one) => ({ ...one, isHarm: true }))
    : measuredBy(result, drill);
  const named = (text: string): string => withUsersNames(text, standard.configuration);
  return withStakes(measures, { ...standard, result, drill }).map(({ text, doubt, reason, ...rest }) => ({
    ...rest,
    text: named(text),
    ...(result.timings.isMachineBusy && rest.unit === 'ms' && rest.value > 0 && { isMachineBusy: true }),
    ...(doubt && { doubt: named(doubt) }),
    ...(reason && { reason: named(reason) }),
  }));
}

function measuredBy(result: RunResult, drill: Drill): Measure[] {
  const isBrokenOff = result.drill?.brokenOff !== undefined;
  const checks = result.checks.filter((check) => !isBrokenOff || !result.drill?.excused?.includes(check.name));
  const topics = TOPICS.filter(({ isOf }) => isOf?.(drill, result) ?? true);
  const ofRun = doubtOfRun(checks, [...topics, INVARIANTS], drill);
  const measureOf = (topic: Topic): Measure[] => {
    const failures = checks.filter((check) => hasFailed(check, topic));
    const [isHarm, reason] = [failures.length > 0, describeFailure(tellingCheck('fail', failures), result)];
    const doubt = isHarm ? undefined : (ofRun ?? doubtOf(topic, checks));
    const isForced = !isHarm && drill.forces?.includes(topic.kind);
    const readings = [topic.read(result, isHarm)].flat();
    return readings.map((one) => ({ reason, ...one, isHarm, doubt, ...(isForced && one.value > 0 && { isForced }) }));
  };
  const measures = topics.flatMap(measureOf);
  const harms = measures.filter(({ isHarm }) => isHarm);
  const shown = topics.filter((topic) => harms.some(({ kind }) => kind === topic.kind));
  const others = checks.filter((check) => check.verdict === 'fail' && !shown.some((topic) => hasFailed(check, topic)));
  const failed = others.filter((check) => !isConsequence(check, harms)).map(failedCheck);
  const unbroken = others.some((check) => hasFailed(check, INVARIANTS)) ? [] : measureOf(INVARIANTS);
  const all = [...withConsequences(measures, result), ...failed, ...unbroken];
  return isBrokenOff ? all.filter(({ isHarm }) => isHarm) : all;
}

/** What a check found, with the state that the run shows of an outage which no timer explains. */
function describeFailure(check: Check | undefined, { causes }: RunResult): string | undefined {
  const cause = causes?.find((one) => one.check === check?.name && one.state);
  return cause ? `${cause.finding} ${cause.explanation ?? ''}`.trim() : check?.reason;
}

/** A node that stays out has other rows than the leader, and serves no reads. Nor does a cluster that stays down. */
function isConsequence({ name }: Check, harms: readonly Measure[]): boolean {
  const isStuck = harms.some(({ kind }) => kind === 'stuck' || kind === 'no-lead');
  if (name === 'read-outage') return isStuck || harms.some(({ unended }) => unended === 'for-good');
  return isStuck && name === 'convergence';
}

function isAbout({ name }: Check, { checks, more = [] }: Topic): boolean {
  return [...checks, ...more].some((one) => one === name);
}

function hasFailed(check: Check, topic: Topic): boolean {
  return check.verdict === 'fail' && isAbout(check, topic) && (check.harms?.includes(topic.kind) ?? true);
}

function failedCheck(check: Check): Measure {
  const { name, reason = check.measured } = check;
  // Reads that are still down after the heal show a cluster that has not recovered.
  const misses = hasFailed(check, INVARIANTS) || name === 'read-outage' ? 'integrity' : undefined;
  const reading = read.occurred('failed-check', true, 'fails', read.describeFailedCheck(name));
  return { ...reading, isHarm: true, reason, misses, check: name };
}

function whyOpen(
  checks: readonly Check[],
  needed: readonly CheckName[],
  isOpen: (check: Check) => boolean,
): string | undefined {
  const absent = needed.find((name) => !findCheck(checks, name));
  if (absent !== undefined) return `The run has no check ${absent}.`;
  const open = checks.find((check) => check.verdict !== 'pass' && !check.isNote && isOpen(check));
  return open && (open.reason ?? `The check ${open.name} has not passed.`);
}

/** A check that has failed for another harm has still looked for this one, unless it ended the drill. */
function doubtOf(topic: Topic, checks: readonly Check[]): string | undefined {
  const hasLooked = ({ verdict, harms = [] }: Check): boolean =>
    verdict === 'fail' && harms.length > 0 && !harms.includes('stuck') && !harms.includes('no-lead');
  return whyOpen(checks, topic.checks, (check) => isAbout(check, topic) && !hasLooked(check));
}

/** A check without a topic, such as `baseline`, bears on them all. So does a failover that did not come. */
function doubtOfRun(checks: readonly Check[], topics: readonly Topic[], drill: Drill): string | undefined {
  const asked = failsOver(drill) ? (['leader'] as const) : [];
  // A doubt about reads leaves no objective open, and `machine` only repeats which other checks are in doubt.
  const bearsOnAll = (check: Check): boolean =>
    asked.some((name) => name === check.name) ||
    !(hasTag(check.name, 'read-route', 'machine') || topics.some((one) => isAbout(check, one)));
  return whyOpen(
    checks,
    ['cluster-forms', 'baseline', 'fault-effective', 'observation', 'harness-health', ...asked],
    bearsOnAll,
  );
}

/** The DCS of pods also keeps their Services up to date. Its outage has the time that a late Service has cost. */
function withConsequences(measures: readonly Measure[], { broke, route }: RunResult): Measure[] {
  const followsLate = broke === 'dcs' && route && modelOf(route.router)?.keepsLastLeader;
  const isOfOutage = followsLate && measures.some(({ kind, isHarm }) => kind === 'outage' && isHarm);
  return measures.map((one) =>
    isOfOutage && one.kind === 'misroutes' && one.isHarm ? { ...one, follows: 'outage', lastsUntilHeal: false } : one,
  );
}
