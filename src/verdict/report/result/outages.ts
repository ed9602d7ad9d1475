import { formatBound } from '../../../core/units.js';
import { findCheck } from '../../checks/index.js';
import { SHORT_PAUSE_MS } from '../../measure/outage/outage.js';
import { tellClient, tellWrites } from '../../explain/heading/tell-outage.js';
import type { ClientOutcome } from '../../measure/routes/clients.js';
import { findRouteEnd, listRecords } from '../../explain/outage-end.js';
import { findWorstCase } from '../../measure/outage/summaries.js';
import type { RunResult } from '../../explain/run-result.js';
import type { Measurement } from '../document/model.js';
import { count, duration } from '../format.js';
import type { Check } from '../../checks/result.js';
import { CALCULATED, listWorstCaseTerms } from '../../explain/load-outages.js';

/** An outage as a result tells it: in the headline, or in its row. Each figure stands in only one of them. */
export interface ToldOutage {
  /** The row without the figures of the headline. */
  rest: Measurement;
  row: Measurement;
}

export function tellWriteOutage(result: RunResult): ToldOutage | undefined {
  const told = tellWrites(result);
  if (!told) return undefined;
  const { measured, worst, further, isAllowed } = told;
  const check = findCheck(result.checks, 'write-outage');
  const limitMs = result.limitsMs?.writeOutage;
  const verdict = check?.expected === 'any' && check.verdict === 'pass' ? undefined : check?.verdict;
  const expected = limitMs === undefined && verdict ? `expected ${check?.expected}` : undefined;
  const name = 'write outage';
  const [record] = listRecords(result, 'route');
  const terms = record && worst.text && findWorstCase(record) ? listWorstCaseTerms(record.worstMs, record.unused) : [];
  const sum = record && terms.length > 0 && `${duration(record.measuredMs)}, and ${duration(record.worstMs)} at worst`;
  const calculated = worst.text && `${worst.text}, ${CALCULATED}`;
  const ofHeading = worst.isDeciding && verdict === 'fail' && `over the limit at worst, ${CALCULATED}`;
  const allowed = isAllowed && `the scenario's limit of ${formatBound(limitMs ?? 0)} allows for the heal`;
  const remarks = [sum || (worst.isDeciding ? ofHeading : calculated), allowed, further, describeHazard(check)];
  const text = [...remarks, expected].filter(Boolean).join('; ') || describeVerdict(verdict, result);
  return {
    rest: { name, verdict, text, terms },
    row: {
      name,
      verdict,
      text: [...(sum ? [sum] : [measured, calculated]), further, describeHazard(check)].filter(Boolean).join('; '),
      terms,
      limit: limitMs === undefined ? expected : `limit ${formatBound(limitMs)}`,
    },
  };
}

/** The outage of a service or a driver, and in its row what else became of it. */
export function tellClientOutage(client: ClientOutcome, result: RunResult): ToldOutage {
  const { name, service, state, outageMs, downtime, errors, acknowledged, lost, doubled, isFunction, usualError } =
    client;
  const check = findCheck(result.checks, 'clients');
  const limits = check?.limits?.filter((limit) => limit.client === name) ?? [];
  const missed = limits.filter((limit) => limit.verdict !== 'pass');
  const isUnclear = state === 'unknown' || client.doubt !== undefined || missed.length > 0;
  const hasFailed = check?.verdict === 'fail' && missed.some((limit) => limit.verdict === 'fail');
  const verdict = hasFailed ? 'fail' : isUnclear ? 'inconclusive' : 'pass';
  const lengthMs = downtime?.ms ?? outageMs;
  const { measured } = tellClient(client, result);
  const requests = service ? 'requests' : isFunction ? 'calls' : 'writes';
  // A function has no log that could be quoted.
  const isQuoted = usualError === null || client.cause?.text.includes(usualError);
  const quote = isFunction && verdict !== 'pass' && !isQuoted ? `, most often with “${usualError}”` : '';
  const remarks = [
    state === 'recovered' && outageMs - lengthMs >= SHORT_PAUSE_MS && `${duration(outageMs)} in all`,
    `${count(errors)} of ${count(errors + acknowledged)} ${requests} failed${quote}`,
    client.longestHangMs >= SHORT_PAUSE_MS && `some hung for up to ${duration(client.longestHangMs)}`,
    lost === null ? 'data not checked' : `${count(lost)} lost`,
    doubled && `${count(doubled)} doubled`,
  ].filter(Boolean);
  const kind = service ? 'service' : 'client';
  const row = { name: `${kind} ${name}`, verdict } as const;
  return {
    rest: { ...row, text: remarks.join('; ') },
    row: { ...row, text: [measured, ...remarks].join('; ') },
  };
}

function describeVerdict(verdict: Check['verdict'] | undefined, result: RunResult): string {
  if (verdict === undefined) return 'no limit given; --rto sets one';
  if (verdict === 'inconclusive') return 'undecided';
  if (verdict === 'fail' && findRouteEnd(result)) return 'it did not end by itself, so it misses the limit';
  return verdict === 'pass' ? 'within the limit' : 'over the limit';
}

function describeHazard(check: Check | undefined): string | false {
  return check?.hazard !== undefined && `excused by the known hazard ${check.hazard}`;
}
