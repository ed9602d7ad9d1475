import { VERDICT_LABELS } from '../format.js';
import { formatLength } from '../lower-bounds.js';
import type { Point } from './series.js';

const MOST_CHANGES = 4;

/** "22.4 s", "at least 34.0 s", or a dash if no round counts. */
export function formatFigure({ figures }: Point, name: 'p50Ms' | 'maxMs'): string {
  return formatLength(figures?.[name], figures?.lowerBounds.includes(name));
}

/** "2027-01-05 03:30", in UTC. */
export function formatStart({ campaign }: Point): string {
  return campaign.startedAt.slice(0, 16).replace('T', ' ');
}

export function labelVerdict({ retraction, verdict }: Point): string {
  return retraction === undefined ? VERDICT_LABELS[verdict] : 'RETRACTED';
}

export function formatChanges({ changes }: Point): string {
  const more = changes.length - MOST_CHANGES;
  return `${changes.slice(0, MOST_CHANGES).join(', ')}${more > 0 ? `, and ${more} more` : ''}`;
}
