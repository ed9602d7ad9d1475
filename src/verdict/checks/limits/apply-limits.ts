import type { Scenario } from '../../../scenario/file/schema.js';
import type { Expect, Limit, LimitsInForce } from '../../model/limit.js';
import type { LimitList } from './list-limits.js';

/** Returns the limits that the checks apply. Of two limits on one subject, the later one counts. */
export function applyLimits(written: Scenario, list: LimitList, limits: readonly Limit[] = list.limits): LimitsInForce {
  const bounds = Object.fromEntries(limits.map(({ subject, bound }) => [subject, bound]));
  // Some checks ask only whether a key is there.
  const expect = Object.fromEntries(Object.entries(bounds).filter(([, bound]) => bound !== undefined)) as Expect;
  const scenario = { ...written, expect };
  if (list.adapted.length > 0) scenario.adapted = [...(written.adapted ?? []), ...list.adapted];
  if (list.hasOtherCourse) {
    delete scenario.hazard;
    delete scenario.act;
  }
  return { scenario, limits: Object.fromEntries(limits.map((limit) => [limit.subject, limit])) };
}

/** Returns the limits that those of `--rto` and `--rpo` hide; null if there are no such options. */
export function applyWithoutOptions(written: Scenario, list: LimitList): LimitsInForce | null {
  const own = list.limits.filter(({ isOption }) => !isOption);
  return own.length === list.limits.length ? null : applyLimits(written, list, own);
}
