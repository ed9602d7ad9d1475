import type { RunResult } from '../../verdict/explain/run-result.js';
import { isDoubt, tellingCheck } from '../../verdict/checks/verdict.js';
import type { HarmKind } from '../../verdict/hazards/harms.js';
import { HARMS_OF, OBJECTIVES } from '../../rules/weigh/failure.js';
import { readHarm, readUnformed } from './readings.js';
import type { Measure } from '../result.js';
import { findCheck, findDefinition, hasTag, type CheckName } from '../../verdict/checks/index.js';
import type { Check } from '../../verdict/checks/result.js';
import { listFailedParts } from '../../verdict/checks/failed-parts.js';

/** A run's checks, sorted by the harm that they are about. A harm is a failed check, and its absence takes a pass. */

/** The harms that every run looks for, each with the check without which it has not. */
const LOOKED_FOR: Readonly<Partial<Record<HarmKind, CheckName>>> = {
  'split-brain': 'stale-writes',
  loss: 'lost-writes',
  misroutes: 'misroutes',
  outage: 'write-outage',
  hang: 'write-outage',
  unanswered: 'write-outage',
  stuck: 'convergence',
  'failed-check': 'convergence',
};

function listHarms({ name, harms }: Check, { leader }: RunResult): readonly HarmKind[] {
  if (harms?.length) return harms;
  if (name === 'steps') return ['no-lead', 'no-route', 'stuck'];
  if (name === 'clients') return ['hang', 'loss'];
  if (name === 'readers-leave') return ['stale-reads'];
  if (name === 'read-only') return ['split-brain'];
  if (hasTag(name, 'course'))
    return [leader.timelineBefore === leader.timelineAfter ? 'outage' : 'failover', 'failover'];
  return [hasTag(name, 'write-outage') ? 'outage' : (findDefinition(name)?.harm ?? 'failed-check')];
}

/** A failed check is one harm, unless it says which it has found. */
function hasFound(check: Check, kind: HarmKind, result: RunResult): boolean {
  const [first] = listHarms(check, result);
  const fallback = ['steps', 'clients'].includes(check.name) ? 'failed-check' : first;
  return check.verdict === 'fail' && (check.harms?.length ? check.harms.includes(kind) : kind === fallback);
}

/** After each of its runs, an audit asks some dozen times about every run so far. */
const known = new WeakMap<RunResult, readonly Measure[]>();

/** All that a run has measured. One that was aborted has only the harms that it proves. */
export function measuresOf(result: RunResult): readonly Measure[] {
  return known.getOrInsertComputed(result, measureRun);
}

function measureRun(result: RunResult): Measure[] {
  const { noCluster, aborted, verdict, timings } = result;
  if (aborted && verdict !== 'fail') return [];
  const measures = noCluster ? readUnformed(noCluster).map((one) => ({ ...one, isHarm: true })) : measureChecks(result);
  return measures
    .filter(({ isHarm }) => isHarm || !aborted)
    .map((one) => ({
      ...one,
      ...(one.isHarm && { misses: findObjective(one) }),
      ...(timings.isMachineBusy && one.unit === 'ms' && one.value > 0 && { isMachineBusy: true }),
    }));
}

/** Every failed check misses an objective, so that an audit passes only where each of its runs does. */
function findObjective({ kind, sign }: Measure): Measure['misses'] {
  return sign === 'no-way-in' ? 'rto' : (OBJECTIVES.find((name) => HARMS_OF[name].includes(kind)) ?? 'integrity');
}

function measureChecks(result: RunResult): Measure[] {
  // The objectives ask the rules themselves, and `machine` only repeats which other checks are in doubt.
  const checks = result.checks.filter(({ name }) => name !== 'configuration' && name !== 'machine');
  const kinds = new Set([
    ...(Object.keys(LOOKED_FOR) as HarmKind[]),
    ...checks.flatMap((one) => listHarms(one, result)),
  ]);
  return [...kinds].flatMap((kind): Measure[] => {
    const failures = checks.filter((check) => hasFound(check, kind, result));
    const shown = kind === 'failed-check' ? failures : [tellingCheck('fail', failures) ?? []].flat();
    if (shown.length > 0)
      return shown.flatMap((check) =>
        readHarm(kind, result, check).map((one) => ({
          reason: describeFailure(check, result),
          ...one,
          ...(kind === 'failed-check' && { failures: listFailedParts(check) }),
          isHarm: true,
        })),
      );
    const needed = LOOKED_FOR[kind];
    const open = checks.find(
      (one) => isDoubt(one) && (hasTag(one.name, 'measurement') || listHarms(one, result).includes(kind)),
    );
    const doubt =
      needed && !findCheck(checks, needed) ? `The run has no check ${needed}.` : open && (open.reason ?? open.name);
    return readHarm(kind, result).map((one) => ({ ...one, isHarm: false, ...(doubt && { doubt }) }));
  });
}

/** What a check found, with the state that the run shows of an outage which no timer explains. */
function describeFailure(check: Check, { causes }: RunResult): string | undefined {
  const cause = causes?.find((one) => one.check === check.name && one.state && !one.state.isAside);
  return cause ? `${cause.finding} ${cause.explanation ?? ''}`.trim() : check.reason;
}
