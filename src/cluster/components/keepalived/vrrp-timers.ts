import type { VrrpTimers } from '../../../history/effective-config.js';
import type { VrrpInstance } from './config-file.js';

/** Returns the largest value of each setting among these instances. */
export function findSlowestTimers(
  instances: readonly Pick<VrrpInstance, 'advertMs' | 'preemptDelayMs' | 'tracks'>[],
): VrrpTimers {
  const tracks = instances.flatMap((one) => one.tracks).filter(({ isDefined }) => isDefined);
  const most = (values: readonly { value: number }[]): number => Math.max(0, ...values.map(({ value }) => value));
  return {
    advertMs: most(instances.map(({ advertMs }) => advertMs)),
    intervalMs: most(tracks.map(({ intervalMs }) => intervalMs)),
    rise: most(tracks.map(({ rise }) => rise)),
    fall: most(tracks.map(({ fall }) => fall)),
    preemptDelayMs: most(instances.map(({ preemptDelayMs }) => preemptDelayMs)),
  };
}
