import { describeErased } from '../../measure/writes/erased-writes.js';
import { describeOutages } from '../../measure/outage/outage-totals.js';
import type { RunResult } from '../../explain/run-result.js';
import { describeRoute } from '../../measure/routes/describe-route.js';
import {
  checkVerdict,
  count,
  duration,
  leadsAgain,
  formatOutage,
  isLedgerOpen,
  describeAbsence,
  describeMeans,
  sawTooLittle,
} from '../format.js';
import { findRouteEnd } from '../../explain/outage-end.js';
import { CALCULATED, describeLoadWorstCase } from '../../explain/load-outages.js';

/** A value of the index with its note. */
export interface Cell {
  value: string;
  note: string;
  state: 'bad' | 'warn' | '';
}

const UNKNOWN = '–';
const INTERRUPTED: Cell = { value: 'unknown', note: 'interrupted', state: 'warn' };

/** The write outages, worded as in the headline, with the longest one separate. */
export function outageCell(result: RunResult): Cell {
  const { timings, interrupted } = result;
  if (interrupted) return INTERRUPTED;
  const totals = timings.writeOutages;
  if (!totals) return { value: formatOutage(null), note: '', state: 'warn' };
  const [value = '', ...more] = describeOutages(totals, findRouteEnd(result));
  const worst = describeLoadWorstCase(result, totals.longestMs);
  return { value, note: [worst && `${worst}, ${CALCULATED}`, ...more].filter(Boolean).join('; '), state: '' };
}

/** Acknowledged writes that no member has at the end. A loss that the scenario allows is marked as a warning. */
export function lostCell(result: RunResult): Cell {
  const { acknowledged, lost, erased } = result.writes;
  const verdict = checkVerdict(result, 'lost-writes');
  if (acknowledged === 0) return { value: UNKNOWN, note: 'none acknowledged', state: 'warn' };
  const note = `of ${count(acknowledged)}${erased ? ` ${describeRoute(result)}; ${describeErased(erased)}` : ''}`;
  if (isLedgerOpen(result)) return { value: 'unknown', note, state: 'warn' };
  if (lost === 0) return { value: '0', note, state: erased ? 'warn' : '' };
  return { value: count(lost), note, state: verdict === 'pass' ? 'warn' : 'bad' };
}

/** Writes that a second primary acknowledged. */
export function staleCell(result: RunResult): Cell {
  const { staleWrites: stale, routedStaleWrites: routed } = result.splitBrain;
  if (stale === 0 && result.interrupted) return INTERRUPTED;
  if (stale === 0) return sawTooLittle(result) ? { value: 'unknown', note: '', state: 'warn' } : good('0');
  const state = checkVerdict(result, 'stale-writes') === 'pass' ? 'warn' : 'bad';
  return {
    value: count(stale),
    note: `of which ${routed === 0 ? 'none' : count(routed)} went ${describeRoute(result)}`,
    state,
  };
}

/** How long the hit member took to stream again, and by what means. */
export function rejoinCell(result: RunResult): Cell {
  const { rejoin } = result;
  if (result.interrupted) return INTERRUPTED;
  if (rejoin.node === null) return good(UNKNOWN);
  if (leadsAgain(result)) return good(UNKNOWN, `${rejoin.node} leads`);
  if (rejoin.ms === null) return { value: describeAbsence(result), note: '', state: 'warn' };
  return good(duration(rejoin.ms), rejoin.means === 'none' ? 'kept its stream' : describeMeans(rejoin));
}

function good(value: string, note = ''): Cell {
  return { value, note, state: '' };
}
