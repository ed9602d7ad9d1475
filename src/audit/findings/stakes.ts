import { HARMS_OF, OBJECTIVES, isExpectedIn } from '../../rules/weigh/failure.js';
import { FROZEN_CONNECTIONS } from '../../cluster/components/known-bugs/table.js';
import type { Assumption } from '../../cluster/source/origin.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { PROBLEMS } from '../../rules/registry.js';
import type { HarmKind } from '../../verdict/hazards/harms.js';
import type { Drill } from '../drills/define-drill.js';
import type { ObjectiveName, Standard, Untested } from '../../rules/weigh/standard.js';
import { describeAssumption } from '../../rules/weigh/assumptions.js';
import { findCause } from './diagnose.js';
import { mayCause } from '../../rules/weigh/may-cause.js';
import { isBugOfTwin } from '../plan/known-bugs.js';
import type { Measure } from '../result.js';
import type { Warning } from '../../rules/rule.js';
import { findCheck, type CheckName } from '../../verdict/checks/index.js';
import { demands } from '../twin/expectations.js';

/** The harms that only `--rto` limits, or no objective at all. No other harm leaves the objectives met. */
const TOLERABLE: readonly HarmKind[] = ['outage', 'hang', 'unanswered', 'read-outage', 'failover', 'stale-reads'];

/** Whether a harm misses no objective, and yet keeps the audit from passing. */
export function isUnsettled({ isHarm, kind, follows, misses, assumption }: Measure): boolean {
  return isHarm && misses === undefined && (assumption !== undefined || !TOLERABLE.includes(follows ?? kind));
}

interface DrillRun extends Standard {
  result: RunResult;
  drill: Drill;
}

/** Gives each harm the objective that it misses, or the assumption that keeps it from deciding one. */
export function withStakes(measures: readonly Measure[], run: DrillRun): Measure[] {
  const drill = run.drill.name;
  const harms = measures.flatMap((one) => (one.isHarm ? { ...one, drill } : []));
  return measures.map((measure) => {
    if (!measure.isHarm) return measure;
    const misses = measure.kind === 'failed-check' ? measure.misses : objectiveOf(measure, run);
    const staked = { ...measure, misses };
    const cause = misses && findCause({ ...staked, drill }, harms, run.warnings ?? []);
    const doubt = findDoubt(staked, cause, run) ?? assumptionOf(measure, run);
    if (doubt === undefined) return staked;
    if (typeof doubt === 'string') return { ...measure, misses: undefined, assumption: doubt };
    return { ...measure, misses: undefined, assumption: describeAssumption(doubt), option: doubt.option };
  });
}

type Harm = Pick<Measure, 'kind' | 'sign' | 'follows' | 'check' | 'misses'>;
/** A forecast has no result. */
type PlannedRun = Omit<DrillRun, 'result'> & { result?: RunResult };

/** Returns the untested part or the assumption that keeps a harm from deciding, be it measured or forecast. */
export function findDoubt(harm: Harm, cause: Warning | undefined, run: PlannedRun): Assumption | string | undefined {
  const isExpected = cause?.symptoms?.some((one) => one.harm === harm.kind && isExpectedIn(run.drill, one)) ?? false;
  // `markAssumed` has weighed these parts against the mistake, which has stayed certain.
  const isWeighed = ({ kind, part }: Untested): boolean =>
    kind === 'unread' &&
    cause !== undefined &&
    !cause.restsOn &&
    (cause.rulesOut === harm.misses || (isExpected && part === 'cluster'));
  const circumstances = { ...run, failure: run.drill, missesWithAnyWay: missesWithAnyWay(run) };
  return (
    run.untested?.find((part) => !isWeighed(part) && mayCause(part, harm, circumstances))?.reason ?? cause?.restsOn
  );
}

/** Without a limit, the RTO asks only that writes have a way to the leader, that a failover comes, and that they return. */
function objectiveOf(
  { kind, sign, follows, lastsUntilHeal, unended, serviceDown }: Measure,
  { objectives, drill, result }: DrillRun,
): ObjectiveName | undefined {
  if (sign === 'no-way-in' || serviceDown !== undefined) return 'rto';
  const name = OBJECTIVES.find((one) => HARMS_OF[one].includes(kind));
  if (name !== 'rto') return name;
  if (follows === 'outage') return undefined;
  if (objectives.rtoMs !== undefined || kind === 'misroutes' || kind === 'no-route') return name;
  const hasFailed = (check: CheckName): boolean =>
    findCheck(result.checks, check)?.verdict === 'fail' && !result.drill?.excused?.includes(check);
  const isEndless =
    unended === 'for-good' || hasFailed('routes') || (demands(drill, 'takeover') && hasFailed('leader'));
  return kind === 'outage' && (isEndless || (lastsUntilHeal && drill.isBasic)) ? name : undefined;
}

/** Whether the cluster itself had no leader to write to for too long. */
function missesWithAnyWay({ result, drill, objectives }: PlannedRun): boolean {
  const checks = result?.checks ?? [];
  // Without an RTO, the limit of that check is only a forecast.
  if (objectives.rtoMs !== undefined && findCheck(checks, 'write-outage')?.isMissedOnAnyRoute) return true;
  const isOfWay = drill.situations.some((one) => one === 'proxy-lost' || one === 'holder-lost');
  return (
    (!drill.isSurvived && !isOfWay) || (demands(drill, 'takeover') && findCheck(checks, 'leader')?.verdict === 'fail')
  );
}

/** Why a harm that the run has shown need not be one of the user's cluster, or has no known size. */
function assumptionOf(
  { kind, bug, unended, lastsUntilHeal }: Measure,
  { result, drill, configuration, objectives }: DrillRun,
): Assumption | string | undefined {
  if (kind === 'unanswered' && bug === undefined && objectives.rtoMs !== undefined)
    return 'Sessions still hung when the drill ended, so their outage has no known length.';
  if (unended === 'cut-short' && !lastsUntilHeal && objectives.rtoMs === undefined && drill.isSurvived)
    return 'Writes were still down when the drill was aborted, so it is unknown whether they would have come back.';
  if (result.projectOptions !== undefined) return undefined;
  if (kind === 'hang' && isBugOfTwin(bug, result, configuration))
    return "A bug of the twin's release delayed the driver. Name your releases with --running.";
  const demoting = result.knownBugs.find(
    ({ id, isShown }) => isShown && id !== FROZEN_CONNECTIONS.id && isBugOfTwin(id, result, configuration),
  );
  if (kind === 'failover' && demoting) return `The twin's ${demoting.text}`;
  return PROBLEMS.map(({ assumes }) => assumes?.(configuration, drill.situations, kind)).find(Boolean);
}
