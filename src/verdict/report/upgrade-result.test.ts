import { expect, it } from 'vitest';
import { storedJson } from '../../dev/released/releases.js';
import { upgradeResult, type StoredResult } from './upgrade-result.js';
import { hasFailedOnBusyMachine, isExplainedByMachine } from '../checks/turning-doubts.js';

const first = storedJson('0626619', 'run.json') as StoredResult;
const last = storedJson('806aae7a', 'limits/run.json') as StoredResult;

it.each([
  [
    'several',
    {
      writeOutageMs: 2000,
      writeOutage: { fromMs: 0, toMs: 2000 },
      otherWriteOutages: [{ fromMs: 5000, toMs: 8000 }],
      otherWriteOutagesMs: 3000,
    },
    { count: 2, longestMs: 3000, totalMs: 5000 },
  ],
  [
    'one that never ended',
    { writeOutageMs: null, writeOutage: { fromMs: 0, toMs: 2000 } },
    { count: 1, longestMs: 2000, totalMs: 2000 },
  ],
  ['none', { writeOutageMs: 0, writeOutage: null }, { count: 0, longestMs: 0, totalMs: 0 }],
  ['no acknowledged write', { writeOutageMs: null, writeOutage: null }, null],
])('adds up the outages of a result without totals: %s', (_what, timings, expected) => {
  expect(upgradeResult({ ...first, timings: { ...first.timings, ...timings } }).timings.writeOutages).toEqual(expected);
});

it('tells what broke from the faults, unless the result says so itself', () => {
  const kill = { fault: 'kill', target: 'leader', node: 'patroni1', effectiveAtMs: 1, healedAtMs: null, proof: '' };
  expect(upgradeResult({ ...first, broke: 'network', faults: [kill] }).broke).toBe('network');
  expect(upgradeResult({ ...first, faults: [kill] }).broke).toBe('leader');
  expect(upgradeResult({ ...first, faults: [{ ...kill, fault: 'of-a-later-version' }] }).broke).toBe('leader');
  expect(upgradeResult({ ...first, faults: [] }).broke).toBe('nothing');
});

it('lists a failover only if the leader has changed', () => {
  const { before, after } = first.leader;
  expect(upgradeResult(first).failovers).toMatchObject([{ leaderBefore: before, leaderAfter: after }]);
  expect(upgradeResult({ ...first, leader: { ...first.leader, after: before } }).failovers).toEqual([]);
});

it("moves the outage from the headline of a user's test to the details", () => {
  const result = upgradeResult({ ...first, isApplicationTest: true });
  expect([result.headline, result.details]).toEqual([expect.stringMatching(/^The test/), first.headline]);
});

it.each([
  [{}, [false, false]],
  [{ explainedByMachine: true }, [true, false]],
  [{ explainedByMachine: true, failedOnBusyMachine: true }, [true, true]],
] as const)('a check with %j and no doubts keeps its meaning', (flags, expected) => {
  const stored = { name: 'write-outage', verdict: 'inconclusive', expected: '', measured: '', ...flags } as const;
  const { checks } = upgradeResult({ ...first, checks: [{ ...stored, evidence: [] }] });
  expect([checks.some(isExplainedByMachine), checks.some(hasFailedOnBusyMachine)]).toEqual(expected);
});

it.each([first, last, { ...first, isApplicationTest: true as const }])('changes nothing the second time', (stored) => {
  const once = upgradeResult(stored);
  expect(upgradeResult(once)).toEqual(once);
});

it.each([
  ['writes that never came back', { writeOutageMs: null }, [['route', 'never']]],
  ['writes that the heal brought back', { isEndless: true }, [['route', 'endless']]],
  ['such reads', { readOutage: { fromMs: 0, toMs: 2000 }, isReadOutageAtLeast: true }, [['reads', 'healed']]],
  ['nothing else', {}, []],
])('gives a record with an end to %s', (_what, timings, expected) => {
  const { outages } = upgradeResult({ ...first, timings: { ...first.timings, ...timings } });
  expect(outages.filter(({ end }) => end).map(({ kind, end }) => [kind, end])).toEqual(expected);
});

it("gives a drill's own checks and figures to the ordinary checks and records", () => {
  const verdicts = {
    'write-outage': 'pass',
    'writes-return': 'fail',
    leader: 'pass',
    takeover: 'inconclusive',
    'old-leader': 'fail',
  };
  const checks = Object.entries(verdicts).map(([name, verdict]) => ({ name, verdict }));
  const drill = { excused: ['old-leader'], lastsUntilHeal: true };
  const result = upgradeResult({ ...first, checks, drill });
  expect(result.checks).toEqual([
    { name: 'write-outage', verdict: 'fail' },
    { name: 'leader', verdict: 'inconclusive' },
    { name: 'rejoin', verdict: 'inconclusive' },
  ]);
  expect(result).not.toHaveProperty('drill');
  expect(result.outages).toMatchObject([{ kind: 'route', end: 'endless' }]);
});

it.each([
  ['fail', 'fail'],
  ['error', 'inconclusive'],
])('a drill that was broken off as a %s, and lists no excused checks, has a check that is %s', (verdict, ofCheck) => {
  const result = { ...first, verdict, checks: [{ name: 'rejoin', verdict: 'fail' }], drill: { brokenOff: 'error' } };
  expect(upgradeResult(result)).toMatchObject({ checks: [{ verdict: ofCheck }], aborted: { cause: 'error' } });
});

it("lists HAProxy's assumed release among the differences, and counts the logs' times from the fault", () => {
  const {
    notTested = [],
    changes = [],
    decisions,
    faults,
  } = upgradeResult(storedJson('c45e3fa0', 'limits/run.json') as StoredResult);
  expect(JSON.stringify(notTested)).not.toContain('filter trace');
  expect(changes.at(-1)).toMatchObject({ at: 'haproxy.cfg:16', kind: 'default' });
  expect(decisions?.faultMs).toBe(Math.min(...faults.flatMap(({ effectiveAtMs }) => effectiveAtMs ?? [])));
});
