export const MB = 1024 ** 2;
export const GB = 1024 * MB;

const SIZE = /^(\d+(?:\.\d+)?)\s*([kmgt])(?:i?b?)$/i;

/** Parses "500MB", "1.5 GB" or "2G" to bytes, in powers of 1024 as PostgreSQL does; null for anything else. */
export function parseSize(text: string): number | null {
  const [, amount, unit] = SIZE.exec(text.trim()) ?? [];
  return unit === undefined ? null : Math.round(Number(amount) * 1024 ** ('kmgt'.indexOf(unit.toLowerCase()) + 1));
}
