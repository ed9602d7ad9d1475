import type { Mask } from '../core/secrets/mask.js';
import { maskPlaces } from '../core/secrets/places.js';
import type { HistoryEvent } from './events.js';

/** The judge compares the values of these. They are the scenario's own settings, or were masked by their structure. */
const WITH_SETTINGS = new Set<HistoryEvent['kind']>(['config', 'final-read', 'dcs-key']);

/** Masks every text of an event, in place. Nested values are replaced by copies, since their owners still use them. */
export function maskEvent(event: HistoryEvent, mask: Mask): void {
  if (WITH_SETTINGS.has(event.kind)) return;
  if (event.kind === 'step' && event.outcome !== undefined) event.outcome = mask.maskOutput(maskPlaces(event.outcome));
  maskFields(event as unknown as Record<string, unknown>, mask);
}

function maskFields(fields: Record<string, unknown>, mask: Mask): Record<string, unknown> {
  for (const name in fields) {
    const value = fields[name];
    if (typeof value === 'object' || isText(value)) fields[name] = maskValue(value, mask);
  }
  return fields;
}

function maskValue(value: unknown, mask: Mask): unknown {
  if (isText(value)) return mask.maskMessage(value);
  if (Array.isArray(value)) return value.map((item) => maskValue(item, mask));
  return typeof value === 'object' && value !== null ? maskFields({ ...value }, mask) : value;
}

/** A single word is a name, a code or a position, by which the judge finds things. */
function isText(value: unknown): value is string {
  return typeof value === 'string' && value.includes(' ');
}
