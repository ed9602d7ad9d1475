import { formatDuration } from '../../core/units.js';
import type { AuditResult, Runbook, RunbookStep } from '../result.js';
import type { RehearsalOutcome } from '../runbook/rehearsal.js';
import { describeObservation, sentence, termsOf, type Item } from './words.js';

/** The words about a runbook that all forms of the page share. */

export const FIXES_TITLE = 'What it changes';
export const REMAINING_TITLE = 'What the drills still showed after it';
export const BACK_TITLE = 'The way back (not rehearsed; skip what you had not done)';

export function runbookTitle({ status }: Runbook): string {
  return `Runbook: ${{ rehearsed: 'rehearsed', failed: 'NOT RECOMMENDED', 'not-tried': 'not tried' }[status]}`;
}

export function describeRehearsal({ status, reason = '', cost }: RehearsalOutcome, rtoMs: number | null): string {
  if (status === 'failed')
    return `Do not follow the runbook: it failed on the twin, so no patch is written. ${sentence(reason)}`;
  if (!cost) return sentence(`Not tried: ${reason}`);
  const { longestMs, totalMs } = cost;
  const longest = longestMs < totalMs ? ` (at most ${formatDuration(longestMs)} at a time)` : '';
  const outage = totalMs === 0 ? 'no write outage' : `${formatDuration(totalMs)} of write outage${longest}`;
  const beyond = rtoMs !== null && longestMs > rtoMs ? ' That is beyond your RTO.' : '';
  return `On a twin under load, the change itself cost ${outage}.${beyond}`;
}

/** Each fix with its preconditions and cost, unless `page` shows them above. */
export function fixItems({ fixes, run }: Runbook, page?: AuditResult): Item[] {
  const shown = page ? [...page.findings.map(({ cause }) => cause), ...page.warnings].map((one) => one?.rule) : [];
  return fixes.map((fix) => {
    const isAbove = shown.includes(fix.rule);
    const notes = [
      fix.leftOut === undefined ? [] : `NOT in the steps, and not tried: ${fix.leftOut}`,
      fix.isCalledFor ? 'another fix needs it' : [],
      fix.isConfirmed || fix.isCalledFor || run === null ? [] : 'no drill has shown a need for it',
      isAbove ? 'needs and cost above' : [],
    ].flat();
    return {
      text: `${fix.changes.join('; ')}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`,
      rows: isAbove ? [] : [['Why', sentence(fix.why)], ...termsOf(fix)],
    };
  });
}

export function describeRemaining({ remaining }: Runbook): string[] {
  return remaining.map(describeObservation);
}

/** What the rehearsal has to say against a step; empty if nothing. */
export function noteOf({ state, outageMs = 0 }: RunbookStep, { run }: Runbook): string {
  if (state === 'failed') return 'This step failed on the twin.';
  if (state === 'not-tried' && run !== null) return 'Not tried.';
  return outageMs > 0 ? `On the twin, writes were down for ${formatDuration(outageMs)}.` : '';
}
