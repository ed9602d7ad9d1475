import { z } from 'zod';

export const KB = 1024;
export const MB = 1024 * KB;
export const GB = 1024 * MB;

const UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];
const SIZE = /^(\d+(?:\.\d+)?)\s*(?:([kmgt])i?b?|b)$/i;

/** Parses "500MB", "1.5 GB" or "2G" to bytes, in powers of 1024 as PostgreSQL does; null for anything else. */
export function parseSize(text: string): number | null {
  const [, amount, unit = 'b'] = SIZE.exec(text.trim()) ?? [];
  return amount === undefined ? null : Math.round(Number(amount) * 1024 ** 'bkmgt'.indexOf(unit.toLowerCase()));
}

/** Parses "200kB/s", or a size alone, to bytes a second; null for anything else. */
export function parseRate(text: string): number | null {
  return parseSize(text.replace(/\s*\/\s*s$/, ''));
}

/** Spells a size as files and flags have it, in the largest unit that keeps it whole: "16MB". */
export function spellSize(bytes: number): string {
  const power = Math.max(
    0,
    UNITS.findLastIndex((_unit, place) => bytes > 0 && bytes % 1024 ** place === 0),
  );
  return `${bytes / 1024 ** power}${UNITS[power]}`;
}

/** Schema of a size between two numbers of bytes. It stays the text that was written. */
export function sizeSchema(least: number, most: number, per: '' | '/s' = ''): z.ZodString {
  const what = per === '' ? 'size' : 'rate';
  const error = `expected a ${what} with its unit, from ${spellSize(least)}${per} to ${spellSize(most)}${per}`;
  const fits = (bytes: number | null): boolean => bytes !== null && bytes >= least && bytes <= most;
  return z.string({ error }).refine((text) => fits(per === '' ? parseSize(text) : parseRate(text)), { error });
}
