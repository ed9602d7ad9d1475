import type { TimedRequest } from './find-outages.js';
import { wasAbandoned } from './outage.js';

/** A shorter gap before the first fault may be that of a program that warms up. */
const LEAST_MS = 2000;

/**
 * The longest time without a success that began before the first fault, and that no check of an outage measures: it
 * ended before the fault, or no success came before it. 0 if there was none that ended after `sinceMs`.
 */
export function measureEarlierOutageMs(requests: readonly TimedRequest[], faultMs: number, sinceMs = 0): number {
  const byEnd = requests.filter((request) => !wasAbandoned(request)).sort((a, b) => a.t - b.t);
  const firstMs = byEnd.reduce((earliest, { startMs }) => Math.min(earliest, startMs), Infinity);
  const successesMs = byEnd.filter(({ outcome }) => outcome === 'ok').map(({ t }) => t);
  const endsMs = [successesMs[0] ?? byEnd.at(-1)?.t ?? 0, ...successesMs.slice(1).filter((ms) => ms <= faultMs)];
  const gapsMs = endsMs.map((ms, index) => (ms > sinceMs ? ms - (endsMs[index - 1] ?? firstMs) : 0));
  return gapsMs.reduce((longest, ms) => (ms >= LEAST_MS ? Math.max(longest, ms) : longest), 0);
}
