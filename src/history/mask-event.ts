import { maskMessage, maskValues } from '../core/secrets/mask.js';
import type { HistoryEvent } from './events.js';

/** Masks every text of an event, in place. Nested values are replaced by copies, since their owners still use them. */
export function maskEvent(event: HistoryEvent): void {
  maskFields(event as unknown as Record<string, unknown>);
}

function maskFields(fields: Record<string, unknown>): Record<string, unknown> {
  for (const name in fields) fields[name] = maskValue(fields[name]);
  return fields;
}

function maskValue(value: unknown): unknown {
  if (typeof value === 'string') return isSentence(value) ? maskMessage(value) : maskValues(value);
  if (Array.isArray(value)) return value.map(maskValue);
  return typeof value === 'object' && value !== null ? maskFields({ ...value }) : value;
}

/** The judge finds things by single words, and parses the JSON of the DCS, which was masked by its structure. */
function isSentence(text: string): boolean {
  return text.includes(' ') && !text.startsWith('{"');
}
