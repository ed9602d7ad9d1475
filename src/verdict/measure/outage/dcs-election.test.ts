import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { askWorstCase, FAULT_MS, timeOutage } from '../../judge/testing/timed-outage.js';

/** The worst case of a leader that dies together with etcd's, whose election timeout is 6 s. */
function findWorstMs(keyGone: number, dcs = {}) {
  const events = timeOutage({ keyGone, config: { dcs: { electionMs: 6000, ...dcs } } })
    .fault(
      { fault: 'kill', target: 'dcs-leader', node: 'etcd1', injection: 2 },
      { injecting: FAULT_MS - 40, effective: FAULT_MS },
    )
    .events();
  return judge(askWorstCase(600_000), events).outages[0].worstMs;
}

// The election takes 6 s to 12 s. Then the lease lasts for ttl, one more timeout and 0.5 s. 8.3 s follow the key's end.
it.each([42_000, 45_000, 48_500])('a key that lasted %i ms has the worst case of the slowest election', (keyGone) => {
  expect(findWorstMs(keyGone)).toBeCloseTo(48_500 + 8300, -2);
});

it("the keys of etcd's v2 API do not begin anew after an election", () => {
  expect(findWorstMs(30_000, { lacksLeases: true })).toBeCloseTo(30_500 + 8300, -2);
});
