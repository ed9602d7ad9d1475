/** The rate of the user's load before the first fault, in transactions a second. */
export interface BackgroundRate {
  /** What was asked for. */
  rate: number | 'max';
  /** What pgbench reached; null if it never said. */
  perSecond: number | null;
}

/** Whether less than half of the requested load was reached. */
export function isFarBelowRequest({ rate, perSecond }: BackgroundRate): boolean {
  return rate !== 'max' && perSecond !== null && perSecond < rate / 2;
}

/** "481 of 500 transactions/s". */
export function formatBackgroundRate({ rate, perSecond }: BackgroundRate): string {
  const format = (value: number): string =>
    value.toLocaleString('en-US', { maximumFractionDigits: value < 10 ? 1 : 0 });
  return `${perSecond === null ? '?' : format(perSecond)}${rate === 'max' ? '' : ` of ${format(rate)}`} transactions/s`;
}

/** Why the limits that a run has met are undecided; undefined if its load was enough, or if it had none. */
export function describeLightLoad(background: BackgroundRate | undefined): string | undefined {
  if (!background || !isFarBelowRequest(background)) return undefined;
  return `your load reached only ${formatBackgroundRate(background)}`;
}
