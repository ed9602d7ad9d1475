import { defineCheck, blindReason, inconclusive, pass } from '../check.js';
import { plural } from '../../../core/units.js';

const EXPECTED = 'no observer blind for 1 s or more from the first fault to the last heal and the rejoin';

/** Whether every observer that should have seen the failover could. */
export const observation = defineCheck({
  name: 'observation',
  label: 'observation',
  failureSummary: null,
  rank: 410,
  tags: ['measurement', 'harness'],
  machineCanExplain: true,
  // A check that depends on one of these observers says so in `needs`, and is itself in doubt if that was blind.
  isHarmless: ({ blindness }) => blindness.every(({ kind }) => kind === 'dcs' || kind === 'proxy' || kind === 'probe'),
  judge: ({ blindness, facts }) => {
    if (facts.leaderKeys.length === 0 && facts.probes.length === 0) {
      return inconclusive(EXPECTED, '–', 'neither the leader key nor the nodes were observed');
    }
    const [first] = blindness;
    const unread = new Set(facts.gaps.flatMap(({ isEmptyLog, node }) => (isEmptyLog && node) ?? []));
    const empty = unread.size === 0 ? '' : `; no log line of ${[...unread].join(', ')}`;
    if (!first) return pass(EXPECTED, plural(facts.gaps.length, 'gap') + empty);
    const measured = blindness
      .map(({ observer, totalMs }) => `${observer} ${(totalMs / 1000).toFixed(1)} s`)
      .join(', ');
    return inconclusive(
      EXPECTED,
      measured,
      blindReason(first),
      blindness.flatMap(({ events }) => events),
    );
  },
});
