import { expect, it } from 'vitest';
import { recordedDcs } from '../../cluster/components/dcs-models.js';
import { analyse } from '../checks/analyse.js';
import { askWorstCase, timeOutage, type Timing } from '../judge/testing/timed-outage.js';
import { summarizeOutage } from '../measure/outage/record.js';
import { predict } from './predictions.js';
import { sumTerms } from './terms.js';
import { listEstimatedTerms } from './failures.js';

function measure(config: Timing['config']) {
  const { facts, predictions, routeOutages } = analyse(askWorstCase(600_000), timeOutage({ config }).events());
  const input = { config: facts.config, dcs: recordedDcs(), mode: 'gone', standbyAhead: predictions.standbyAhead };
  return { input, record: routeOutages[0].records[0] };
}

const STRICT = { synchronousMode: true, synchronousModeStrict: true };
const QUORUM = { synchronousMode: true, quorumCommit: true };

it.each([
  [{}, 38_500],
  [{ patroni: STRICT }, 48_000],
  [{ patroni: { ...STRICT, loopWaitMs: 5000 } }, 48_000],
  // The remaining standby may have asked too early, and then pauses for 5 s. HAProxy's checks run beside that.
  [{ patroni: QUORUM, haproxy: { downinterMs: 500, fastinterMs: 500 } }, 38_000],
  [{ patroni: { raceBackoffMs: 1000 } }, 58_500],
  [{ haproxy: { fall: 9, timeoutCheckMs: 3000 } }, 54_000],
])('with %j the estimate is %i ms, a run finds the same, and the prediction allows for it', (config, ms) => {
  const { input, record } = measure(config);
  expect(sumTerms(listEstimatedTerms(input), input.config)).toBe(ms);
  // The run has 0.3 s of work beside its timers.
  expect(Math.abs(summarizeOutage(record).worstMs - ms)).toBeLessThanOrEqual(300);
  expect(predict({ ...input, writePacingMs: 0, members: 3 }).outage.maxMs).toBeGreaterThanOrEqual(ms);
});

it("a record's timers name their phases and settings, and add up with other values too", () => {
  const { input, record } = measure({});
  expect(record.timers.map(({ name, phase, settings }) => [name, phase, settings.map((one) => one.name)])).toEqual([
    ['leader-key', 'detection', ['ttl']],
    ['dead-peer', 'election', []],
    ['leader-drop', 'routing', ['inter', 'fastinter', 'fall', 'timeout check']],
    ['router-checks', 'routing', ['downinter', 'fastinter', 'rise']],
    ['promotion', 'promotion', []],
  ]);
  const { config } = input;
  const quicker = {
    ...config,
    patroni: { ...config.patroni, ttlMs: 20_000 },
    haproxy: { ...config.haproxy, rwRise: 1 },
  };
  expect([sumTerms(record.timers, config), sumTerms(record.timers, quicker)]).toEqual([38_500, 25_500]);
});
