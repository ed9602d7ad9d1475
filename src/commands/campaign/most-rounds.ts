import { UsageError } from '../../core/errors.js';
import { plural } from '../../core/units.js';

/** Days of work for one machine. It keeps campaign.json far below the size at which it can no longer be read. */
const MOST_ROUNDS = 2000;

/** Call it before the configurations are planned, since a large matrix takes long to plan. @throws UsageError `RUNS` */
export function refuseTooManyRounds(runs: number, dimensions: readonly { values: readonly unknown[] }[] = []): void {
  const configurations = dimensions.reduce((product, { values }) => product * values.length, 1);
  if (runs * configurations <= MOST_ROUNDS) return;
  const each = configurations === 1 ? '' : ` for each of ${plural(configurations, 'configuration')}`;
  throw new UsageError(`expected at most ${plural(MOST_ROUNDS, 'round')} in all, got ${runs}${each}`, {
    code: 'RUNS',
  });
}
