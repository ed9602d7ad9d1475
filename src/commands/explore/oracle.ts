import { promisesOf, type Configuration } from '../../verdict/hazards/promises.js';
import type { Written } from './written.js';

/** A replica that was cut off without a word waits this long for its sender (wal_receiver_timeout). */
const SILENT_STREAM_MS = 60_000;

/** What every drawn scenario expects, and how long it waits for it: the promises of its configuration. */
export function oracleOf(
  configuration: Configuration,
): Pick<Written, 'expect'> & Record<'failoverTimeout' | 'recoveryTimeout', string> {
  const { keepsWrites } = promisesOf(configuration);
  const { promisedMs: limitMs = Infinity } = configuration;
  return {
    // Beyond the limit, so that a failover which does not come shows as that.
    failoverTimeout: seconds(limitMs + 3000),
    recoveryTimeout: seconds(limitMs + SILENT_STREAM_MS),
    expect: {
      leader: 'any',
      writeOutage: 'promised',
      lostWrites: keepsWrites ? 0 : { sync: '>= 0', async: 'bounded' },
      staleWrites: 0,
      // A proxy learns of each change of roles with a delay.
      misroutes: '>= 0',
      readsOnPrimary: '>= 0',
      twoHolders: 'any',
      knownHazards: 'pass',
    },
  };
}

export function seconds(ms: number): string {
  return `${Math.ceil(ms / 1000)}s`;
}
