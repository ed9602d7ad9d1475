import type { Verdict } from '../../checks/result.js';
import { duration, VERDICT_LABELS } from '../format.js';
import { formatLength } from '../lower-bounds.js';
import type { Point } from './series.js';

const MOST_CHANGES = 6;
export const MOST_IN_HEADING = 2;

/** "22.4 s", "at least 34.0 s", or a dash if no round counts. */
export function formatFigure({ figures }: Point, name: 'p50Ms' | 'maxMs'): string {
  return formatLength(figures?.[name], figures?.lowerBounds.includes(name));
}

/** "2027-01-05 03:30", in UTC. */
export function formatStart({ campaign }: Point): string {
  return campaign.startedAt.slice(0, 16).replace('T', ' ');
}

/** A pass that is worse than the campaign before it has a word and a colour of its own. */
export function labelVerdict({ retraction, verdict, step, isOfCuts }: Point): string {
  if (retraction !== undefined) return 'RETRACTED';
  return verdict === 'pass' && step?.isWorse ? nameWorse(isOfCuts) : VERDICT_LABELS[verdict];
}

export function nameWorse(isOfCuts: boolean): string {
  return isOfCuts ? 'WORSE' : 'SLOWER';
}

export function chooseTone({ verdict, step }: Point): Verdict {
  return verdict === 'pass' && step?.isWorse ? 'inconclusive' : verdict;
}

/** "8.92 s longer"; empty if the median is as before. */
export function formatStep({ step, figures }: Point): string {
  if (!step) return '';
  const isLonger = step.toMs > step.fromMs;
  const bound = isLonger && figures?.lowerBounds.includes('p50Ms') ? 'at least ' : '';
  return `${bound}${duration(Math.abs(step.toMs - step.fromMs))} ${isLonger ? 'longer' : 'shorter'}`;
}

/** When a campaign got worse, by how much, and after which change. */
export function describeWorsening(point: Point): string {
  const { campaign, isOfCuts, step, busyRounds } = point;
  const what = isOfCuts ? 'the longest harmless cut was' : 'writes were down for';
  const medians = `${formatFigure(point, 'p50Ms')} instead of ${duration(step?.fromMs)} in the campaign before (${formatStep(point)})`;
  const { changes = [] } = step ?? {};
  // To name only the first of many would blame it.
  const named =
    changes.length > MOST_IN_HEADING ? `${changes.length} settings or versions, listed below` : changes.join(', ');
  const cause =
    changes.length > 0
      ? `Changed: ${named}.`
      : `No setting or version changed${busyRounds > 0 ? ', but the machine was busy' : ''}.`;
  return `${campaign.scenario} got ${nameWorse(isOfCuts).toLowerCase()} on ${formatStart(point)}: ${what} ${medians}. ${cause}`;
}

export function formatChanges({ changes }: Point): string {
  const more = changes.length - MOST_CHANGES;
  return `${changes.slice(0, MOST_CHANGES).join(', ')}${more > 0 ? `, and ${more} more` : ''}`;
}
