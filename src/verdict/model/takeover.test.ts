import { expect, it } from 'vitest';
import { recordedDcs } from '../../cluster/components/dcs-models.js';
import { readCheckTiming } from '../../cluster/components/haproxy/file-settings.js';
import { HAPROXY_MODEL } from '../../cluster/components/haproxy/model.js';
import { zookeeperModel } from '../../cluster/components/zookeeper/model.js';
import { predict, predictRoutingMs, type FailureMode } from './predictions.js';
import { CONFIG } from '../judge/testing/example-stack.js';

function outageMs(mode: FailureMode, differs: object): number {
  const patroni = { ...CONFIG.patroni, loopWaitMs: 5000, ...differs };
  const config = { ...CONFIG, kind: 'config' as const, id: 1, t: 0, unc: 0, src: 'run', patroni };
  return predict({ config, mode, dcs: recordedDcs(), writePacingMs: 10, members: 3 }).outage.maxMs;
}

it.each([
  ['gone', 10_000],
  ['frozen', 65_000],
  ['crash-in-place', 0],
] as const)('a primary_race_backoff of 60 s costs a leader that is %s up to %i ms', (mode, ms) => {
  expect(outageMs(mode, { raceBackoffMs: 60_000 }) - outageMs(mode, {})).toBe(ms);
});

it('strict mode has no upper bound where the third member never confirms a commit', () => {
  expect(outageMs('gone', { synchronousModeStrict: true })).toBeLessThan(60_000);
  expect(outageMs('gone', { synchronousModeStrict: true, unconfirmingReplicas: 1 })).toBe(Infinity);
});

it('with quorum commit the first write waits for a standby, as in strict mode', () => {
  expect(outageMs('gone', { synchronousMode: true, quorumCommit: true }) - outageMs('gone', {})).toBe(
    500 + 10_000 - 1500,
  );
});

it.each([
  ['3.1.2', 10_000],
  ['3.2.0', 0],
  [undefined, 0],
])('with ZooKeeper, a replica of Patroni %s sleeps for up to %i ms after the key is gone', (version, ms) => {
  expect(zookeeperModel.timing.noticeMs(10_000, true, version)).toBe(ms);
});

it.each([
  ['', '', { routing: 3500, drop: [2500, 3500] }],
  ['spread-checks 20', '', { routing: 3800, drop: [2400, 3800] }],
  ['', 'timeout check 1s', { routing: 3500, drop: [900, 1900] }],
])("HAProxy's bounds follow a file with '%s' and '%s'", (global, check, expected) => {
  const file = `global\n${global}\nlisten rw\nbind *:5000\noption httpchk /primary\n${check}\nserver a a:5432 check port 8008`;
  const haproxy = { ...CONFIG.haproxy, timeoutConnectMs: 200, ...readCheckTiming(file) };
  const config = { ...CONFIG, kind: 'config' as const, id: 1, t: 0, unc: 0, src: 'run', haproxy };
  const drop = HAPROXY_MODEL.untilDropped?.(config, false);
  expect({ routing: predictRoutingMs(config), drop: [drop?.minMs, drop?.maxMs] }).toEqual(expected);
});
