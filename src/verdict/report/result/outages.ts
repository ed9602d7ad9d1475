import { formatBound } from '../../../core/units.js';
import { findCheck } from '../../judge/checks/index.js';
import { SHORT_PAUSE_MS } from '../../judge/outage/outage.js';
import { totalsOf } from '../../judge/outage/outage-totals.js';
import { describeClient, type ClientOutcome } from '../../judge/routes/clients.js';
import type { Check, RunResult } from '../../judge/run-result.js';
import type { Measurement } from '../document/model.js';
import { count, duration } from '../format.js';

/** An outage as a result tells it: in the headline, or in its row. Each figure stands in only one of them. */
export interface ToldOutage {
  sentence: string;
  /** The row without the figures of `sentence`. */
  rest: Measurement;
  row: Measurement;
}

export function tellWriteOutage(result: RunResult): ToldOutage | undefined {
  const { timings, limitsMs, userOptions, writes } = result;
  const totals = totalsOf(timings);
  if (!totals) return undefined;
  const check = findCheck(result.checks, 'write-outage');
  const limitMs = limitsMs?.writeOutage;
  const verdict = check?.expected === 'any' && check.verdict === 'pass' ? undefined : check?.verdict;
  // Several short outages can miss a limit together.
  const isOfAll =
    limitMs !== undefined && totals.longestMs <= limitMs && totals.totalMs > limitMs && verdict !== 'pass';
  const lengthMs = isOfAll ? totals.totalMs : totals.longestMs;
  const length = duration(lengthMs);
  const isPause = lengthMs < SHORT_PAUSE_MS && writes.rejected + writes.indeterminate === 0;
  const [happened, measured] =
    totals.count === 0
      ? ['were never down', 'none']
      : timings.isEndless
        ? [`were down for ${length}, and only the heal brought them back`, `${length}, and only the heal ended it`]
        : totals.downAtEnd
          ? [`were still down when the run ended, after ${length}`, `still down after ${length}`]
          : [`${isPause ? 'paused' : 'were down'} for ${length}`, length];
  const others = totals.count > 1 && totals.totalMs - totals.longestMs >= SHORT_PAUSE_MS;
  const further = others && `${totals.count} outages${isOfAll ? '' : `, ${duration(totals.totalMs)} in all`}`;
  const worst = describeWorstCase(lengthMs, timings.worstCase?.outageMs, limitMs);
  const busy = timings.isMachineBusy && totals.count > 0 ? ' on a busy machine' : '';
  const isUsers = limitMs !== undefined && limitMs === userOptions?.rtoMs;
  const expected = limitMs === undefined && verdict ? `expected ${check?.expected}` : undefined;
  const name = 'write outage';
  const remarks = [!worst.isDeciding && worst.text, further, describeHazard(check)];
  return {
    sentence: `Writes ${happened}${busy}${worst.isDeciding ? `, and ${worst.text}` : ''}.${describeLimit(limitMs, isUsers)}`,
    rest: { name, verdict, text: [...remarks, expected].filter(Boolean).join('; ') || describeVerdict(verdict) },
    row: {
      name,
      verdict,
      text: [measured + busy, worst.text, further, describeHazard(check)].filter(Boolean).join('; '),
      limit: limitMs === undefined ? expected : `limit ${formatBound(limitMs)}`,
    },
  };
}

/** The outage of a service or a driver, and in its row what else became of it. */
export function tellClientOutage(client: ClientOutcome, result: RunResult): ToldOutage {
  const { name, service, state, outageMs, downtime, errors, acknowledged, lost, doubled } = client;
  const check = findCheck(result.checks, 'clients');
  const limits = check?.limits?.filter((limit) => limit.client === name) ?? [];
  const missed = limits.filter((limit) => limit.verdict !== 'pass');
  const isUnclear = state === 'unknown' || service?.doubt !== undefined || missed.length > 0;
  const hasFailed = check?.verdict === 'fail' && missed.some((limit) => limit.verdict === 'fail');
  const verdict = hasFailed ? 'fail' : isUnclear ? 'inconclusive' : 'pass';
  const lengthMs = downtime?.ms ?? outageMs;
  const { rtoMs } = result.userOptions ?? {};
  const [happened, measured] =
    state === 'recovered'
      ? lengthMs === 0
        ? ['was never down', 'never down']
        : [`was down for ${duration(lengthMs)}`, `down for ${duration(lengthMs)}`]
      : state === 'not-recovered'
        ? ['did not recover', 'did not recover']
        : [describeClient(client), state === 'broken' ? describeClient(client) : 'unknown'];
  const remarks = [
    state === 'recovered' && outageMs - lengthMs >= SHORT_PAUSE_MS && `${duration(outageMs)} in all`,
    `${count(errors)} of ${count(errors + acknowledged)} ${service ? 'requests' : 'writes'} failed`,
    lost === null ? 'data not checked' : `${count(lost)} lost`,
    doubled && `${count(doubled)} doubled`,
  ].filter(Boolean);
  const kind = service ? 'service' : 'client';
  const row = { name: `${kind} ${name}`, verdict } as const;
  return {
    sentence: `The ${kind} ${name} ${happened}.${state === 'recovered' ? describeLimit(rtoMs, true) : ''}`,
    rest: { ...row, text: remarks.join('; ') },
    row: { ...row, text: [measured, ...remarks].join('; ') },
  };
}

/** `isDeciding`: only the worst case misses the limit. */
function describeWorstCase(
  measuredMs: number,
  worstMs: number | undefined,
  limitMs = Infinity,
): { text?: string; isDeciding?: boolean } {
  if (worstMs === undefined || duration(worstMs) === duration(measuredMs)) return {};
  return { text: `at worst ${duration(worstMs)}`, isDeciding: measuredMs <= limitMs && worstMs > limitMs };
}

function describeLimit(limitMs: number | undefined, isUsers: boolean): string {
  return limitMs === undefined ? '' : ` ${isUsers ? 'Your' : "The scenario's"} limit is ${formatBound(limitMs)}.`;
}

function describeVerdict(verdict: Check['verdict'] | undefined): string {
  if (verdict === undefined) return 'no limit given; --rto sets one';
  if (verdict === 'inconclusive') return 'undecided';
  return verdict === 'pass' ? 'within the limit' : 'over the limit';
}

function describeHazard(check: Check | undefined): string | false {
  return check?.hazard !== undefined && `excused by the known hazard ${check.hazard}`;
}
