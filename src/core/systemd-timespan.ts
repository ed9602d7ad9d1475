const DAY_MS = 86_400_000;

const MS: Readonly<Record<string, number>> = {
  ...{ us: 0.001, ms: 1, s: 1000, sec: 1000, m: 60_000, min: 60_000, h: 3_600_000 },
  ...{ d: DAY_MS, w: 7 * DAY_MS, month: 30.44 * DAY_MS, y: 365.25 * DAY_MS },
};

/** Returns the milliseconds of a time such as "1min 30s". Undefined for "infinity". */
export function parseTimespan(text: string): number | undefined {
  const parts = text.split(/(?<=[a-z]) ?(?=\d)/).map((part) => {
    const [, amount, unit = 's'] = /^([\d.]+) ?([a-z]+)?$/.exec(part) ?? [];
    return Number(amount) * (MS[unit] ?? Number.NaN);
  });
  const ms = Math.round(parts.reduce((sum, part) => sum + part));
  return Number.isFinite(ms) ? ms : undefined;
}
