import { UsageError } from '../../core/errors.js';
import { parseDuration } from '../../core/units.js';
import type { FailedPart } from '../../verdict/checks/result.js';
import type { ComparisonOutcome } from './campaign.js';
import type { Shift } from './stats/shift.js';

/** The allowed increase of the write outage over the baseline. */
export interface MaxRegression {
  /** The value of the option. */
  text: string;
  /** Share of the baseline's median. */
  share: number;
  /** The increase allowed in any case. */
  floorMs: number;
}

/**
 * 10 % of the baseline's median, but at least 500 ms: the intervals of HAProxy and Patroni make short outages differ by
 * that much from round to round.
 */
export const DEFAULT_MAX_REGRESSION: MaxRegression = { text: '10 %, at least 500 ms', share: 0.1, floorMs: 500 };

/** For single runs. Their worst cases differ by what the promotion takes, which is up to a second or so. */
export const DEFAULT_OF_CHANGE: MaxRegression = { text: '10 %, at least 2 s', share: 0.1, floorMs: 2000 };

/** Parses "500ms", "2s" or "10%". @throws UsageError `MAX_REGRESSION` */
export function parseMaxRegression(text: string): MaxRegression {
  const percent = /^(\d+(?:\.\d+)?)\s*%$/.exec(text.trim());
  if (percent) return { text: `${Number(percent[1])} %`, share: Number(percent[1]) / 100, floorMs: 0 };
  const ms = parseDuration(text);
  if (ms !== null) return { text: text.trim(), share: 0, floorMs: ms };
  throw new UsageError(`expected --max-regression as a length of time or a percentage (500ms, 2s, 10%), got ${text}`, {
    code: 'MAX_REGRESSION',
  });
}

export function allowedMs({ share, floorMs }: MaxRegression, baselineMedianMs: number): number {
  return Math.max(floorMs, share * baselineMedianMs);
}

/** What one side has shown of something that both sides have measured or checked. */
export interface Reading {
  failures?: readonly FailedPart[] | undefined;
  /** It did not end by itself. */
  isEndless?: boolean | undefined;
}

export interface Difference {
  before?: Reading;
  now?: Reading;
  /** By how much its figure has grown, at least and at most. Absent: it has no figure. */
  growth?: { low: number; high: number } | undefined;
  /** The growth that is no regression. */
  allowed: number;
}

/** Decides whether something got worse: for a change, for a campaign against its baseline, and for the proof of a fix. */
export function judgeRegression({ before = {}, now = {}, growth, allowed }: Difference): ComparisonOutcome {
  if (listNewFailures(before, now).length > 0) return 'regression';
  if (before.isEndless || now.isEndless) return before.isEndless ? 'none' : 'regression';
  // `<=`: a growth of zero is no regression even if nothing is allowed.
  if (!growth || growth.high <= allowed) return 'none';
  return growth.low > allowed ? 'regression' : 'inconclusive';
}

/** Returns what fails now and did not before, or fails more often. */
export function listNewFailures({ failures: old = [] }: Reading, { failures = [] }: Reading): FailedPart[] {
  const byKey = Map.groupBy(failures, ({ key }) => key);
  return [...byKey].flatMap(([key, same]) => same.slice(old.filter((one) => one.key === key).length));
}

/** Judges the shift between two samples by its confidence interval. */
export function judgeShift(
  shift: Shift | null | undefined,
  allowed: number,
  isShorterWorse = false,
): ComparisonOutcome {
  const { low: from = null, high: to = null } = shift?.interval ?? {};
  if (from === null || to === null) return 'inconclusive';
  const [low, high] = isShorterWorse ? [-to, -from] : [from, to];
  // An outage that did not end may have grown by any amount.
  return judgeRegression({ growth: { low, high: shift?.hasLowerBounds && low > 0 ? Infinity : high }, allowed });
}

export function findWorst(outcomes: readonly ComparisonOutcome[]): ComparisonOutcome {
  return (['regression', 'inconclusive'] as const).find((one) => outcomes.includes(one)) ?? 'none';
}
