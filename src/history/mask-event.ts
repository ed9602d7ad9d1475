import type { Mask } from '../core/secrets/mask.js';
import { maskPlaces } from '../core/secrets/places.js';
import type { HistoryEvent } from './events.js';

/** Masks every text of an event, in place. Nested values are replaced by copies, since their owners still use them. */
export function maskEvent(event: HistoryEvent, mask: Mask): void {
  if (event.kind === 'step' && event.outcome !== undefined) event.outcome = mask.maskOutput(maskPlaces(event.outcome));
  maskFields(event as unknown as Record<string, unknown>, mask);
}

function maskFields(fields: Record<string, unknown>, mask: Mask): Record<string, unknown> {
  for (const name in fields) {
    const value = fields[name];
    if (typeof value === 'object' || typeof value === 'string') fields[name] = maskValue(value, mask);
  }
  return fields;
}

function maskValue(value: unknown, mask: Mask): unknown {
  if (typeof value === 'string') return isSentence(value) ? mask.maskMessage(value) : mask.maskValues(value);
  if (Array.isArray(value)) return value.map((item) => maskValue(item, mask));
  return typeof value === 'object' && value !== null ? maskFields({ ...value }, mask) : value;
}

/** The judge finds things by single words, and parses the JSON of the DCS, whose URLs were masked by its structure. */
function isSentence(text: string): boolean {
  return text.includes(' ') && !text.startsWith('{"');
}
