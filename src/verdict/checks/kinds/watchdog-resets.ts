import { describeResets, resetsOf } from '../../measure/cluster/watchdog.js';
import { defineCheck, inconclusive, judgeCount } from '../check.js';
import { firstIds } from '../../measure/events/first-ids.js';

/** How often an emulated watchdog reset its node. Not judged where the scenario does not ask. */
export const watchdogResets = defineCheck({
  name: 'watchdog-resets',
  label: 'watchdog resets',
  failureSummary: 'the watchdog did not act as expected',
  limits: {
    watchdogResets: { origin: 'demonstration', demand: 'kept', isOfAllSteps: true },
  },
  rank: 150,
  tags: ['limit'],
  machineCanExplain: false,
  needs: { sight: ['logs'] },
  judge: ({ scenario, facts }) => {
    const expected = scenario.expect.watchdogResets;
    if (!expected) return null;
    if (facts.logs.length === 0 && facts.start?.wasUp !== true)
      return inconclusive(expected.toString(), '–', 'no log was seen');
    const resets = resetsOf(facts);
    return judgeCount(expected, { count: resets.length, noun: 'reset' }, () => describeResets(facts), firstIds(resets));
  },
});
