/** How Patroni converts the values of its configuration (patroni/utils.py). */

export type Mapping = Readonly<Record<string, unknown>>;

/** A section of the configuration; empty for anything that is no mapping. */
export function sectionOf(value: unknown): Mapping {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Mapping) : {};
}

/** A scalar as text; empty for anything else. */
export function scalarText(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
}

/** Python's `bool()`: any text that is not empty is true, also "false". */
export function isTruthy(value: unknown): boolean {
  return typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : Boolean(value);
}

/** Patroni's `parse_bool`. */
export function parseBoolean(value: unknown): boolean | undefined {
  if (/^(on|true|yes|1)$/i.test(scalarText(value))) return true;
  return /^(off|false|no|0)$/i.test(scalarText(value)) ? false : undefined;
}

/** Python's `int()`; undefined where that raises. */
export function pythonInteger(value: unknown): number | undefined {
  if (typeof value === 'boolean' || Number.isFinite(value)) return Math.trunc(Number(value));
  const text = scalarText(value).trim();
  return /^[-+]?\d+(_\d+)*$/.test(text) ? Number(text.replaceAll('_', '')) : undefined;
}

/** From large to small. */
const UNITS = {
  s: { d: 86_400, h: 3600, min: 60, s: 1, ms: 1e-3, us: 1e-6 },
  ms: { d: 86_400_000, h: 3_600_000, min: 60_000, s: 1000, ms: 1, us: 1e-3 },
  MB: { TB: 2 ** 20, GB: 2 ** 10, MB: 1, kB: 2 ** -10, B: 2 ** -20 },
};

/** Patroni's `parse_int`. It takes a unit only for a setting that has a base unit. */
export function parseInteger(value: unknown, baseUnit?: keyof typeof UNITS): number | undefined {
  const [amount, unit] = splitNumber(scalarText(value).trim());
  if (!Number.isFinite(amount)) return undefined;
  if (unit === '') return roundHalfEven(amount);
  const units = Object.entries(baseUnit === undefined ? {} : UNITS[baseUnit]);
  const index = units.findIndex(([name]) => name === unit);
  const [size, smaller] = [units[index]?.[1], units[index + 1]?.[1]];
  if (size === undefined) return undefined;
  return roundHalfEven(smaller === undefined ? amount * size : roundHalfEven((amount * size) / smaller) * smaller);
}

function splitNumber(text: string): [amount: number, unit: string] {
  const whole = /^[-+]?(0x[\da-fA-F]+|0[0-7]*|\d+)/.exec(text)?.[0] ?? '';
  if (/^[.eE]/.test(text.slice(whole.length))) {
    const real = /^[-+]?(\d*\.\d+|\d+)([eE][-+]?\d+)?/.exec(text)?.[0] ?? '';
    return [Number.parseFloat(real), text.slice(real.length).trim()];
  }
  const radix = /^[-+]?0\d/.test(whole) ? 8 : 10;
  return [Number.parseInt(whole, whole.includes('x') ? 16 : radix), text.slice(whole.length).trim()];
}

function roundHalfEven(value: number): number {
  return (Math.abs(value % 1) === 0.5 ? 2 * Math.round(value / 2) : Math.round(value)) + 0;
}
