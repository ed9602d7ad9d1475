import { formatDuration, formatBytes } from '../../../core/units.js';
import type { Analysis } from '../../measure/analysis.js';
import { BEFORE_HEAL_MS, findFaultTime } from '../../measure/events/heals.js';
import { lsnBytes } from '../../../core/lsn.js';
import { readCountsOf } from '../../measure/reads/reads.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import { defineCheck, fail, inconclusive, pass } from '../check.js';

const EXPECTED = 'readers leave a replica that stays behind';

/** Whether the route for reads gave up a replica that replays nothing, before its fault was healed. */
export const readersLeave = defineCheck({
  name: 'readers-leave',
  label: 'readers leave',
  failureSummary: 'readers stayed on a replica that replayed nothing',
  limits: { readersLeave: { origin: 'prediction', demand: 'kept' } },
  rank: 330,
  machineCanExplain: false,
  judge: (analysis) => {
    const { readersLeave: asked } = analysis.scenario.expect;
    if (!asked) return null;
    const { lagLimitBytes } = asked;
    const [fault, { maxStalenessMs }] = [findFaultTime(analysis), readCountsOf(analysis.facts)];
    if (!fault || maxStalenessMs === null)
      return inconclusive(EXPECTED, '–', 'it is unknown how old the rows were that readers got');
    const length = formatDuration(maxStalenessMs);
    const measured = `up to ${length} behind`;
    if (maxStalenessMs <= durationOf(fault) - BEFORE_HEAL_MS) return pass(EXPECTED, measured);
    // A busy machine answers too few of the queries that make the WAL.
    const walBytes = walDuring(analysis, fault);
    if (lagLimitBytes !== undefined && walBytes <= lagLimitBytes)
      return inconclusive(EXPECTED, measured, `the run wrote only ${formatBytes(walBytes)} of WAL, within the limit`);
    return fail(EXPECTED, measured, `Readers got ever older rows for as long as the fault lasted (${length}).`, []);
  },
});

function walDuring({ facts }: Analysis, { fromMs, toMs }: Interval): number {
  const positions = facts.acks.flatMap(({ t, lsn }) => (t >= fromMs && t <= toMs ? (lsnBytes(lsn) ?? []) : []));
  return (positions.at(-1) ?? 0) - (positions[0] ?? 0);
}
