import { describe, expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { askWorstCase, FAULT_MS, timeOutage, type Timing } from '../../judge/testing/timed-outage.js';

const ask = (rtoMs: number, timing: Timing, events = timeOutage(timing).events(), more = {}) =>
  judge(askWorstCase(rtoMs, timing, more), events);
type Result = ReturnType<typeof ask>;
const findVerdict = ({ checks }: Result) => checks.find(({ name }) => name === 'write-outage')?.verdict;
const findWorstS = (result: Result) => Math.round((result.outages[0]?.worstMs ?? NaN) / 100) / 10;
const findFix = ({ causes = [] }: Result) => causes.flatMap(({ fixes = [] }) => fixes).find(({ outage }) => outage);
const listEdits = (result: Result) =>
  (findFix(result)?.edits as { option?: string; path: string[] }[] | undefined)?.map(
    (edit) => edit.option ?? edit.path[0],
  );
const listRemarks = ({ notTested = [] }: Result) => notTested.map(({ text }) => text);

const STOP: Timing = {
  step: { fault: 'stop', target: 'leader', hold: 'until-failover' },
  config: { haproxy: { timeoutCheckMs: 3000 } },
  keyGone: 1200,
  keyTaken: 1400,
};
const SWITCHOVER: Timing = { ...STOP, step: { fault: 'operation', operation: 'switchover', target: 'leader' } };

describe('a wait that depends on luck decides the verdict of a run that did not meet it', () => {
  // inter + 3 checks that time out + 2 pauses, of 3 s each.
  it('at a host that was shut down', () => {
    expect(findWorstS(ask(60_000, STOP))).toBe(18);
    expect([findVerdict(ask(17_000, STOP)), findVerdict(ask(19_000, STOP))]).toEqual(['fail', 'pass']);
    expect(listEdits(ask(17_000, STOP))).toContain('fastinter');
  });

  // The shutdown, and 3 checks that are refused.
  it('at an old leader that is a replica by now', () => {
    expect(findWorstS(ask(60_000, SWITCHOVER))).toBe(10.2);
    expect([findVerdict(ask(9000, SWITCHOVER)), findVerdict(ask(11_000, SWITCHOVER))]).toEqual(['fail', 'pass']);
  });

  it.each([
    [1000, 5000, 'fail'],
    [1000, 7000, 'pass'],
    [3000, 1000, 'pass'],
  ])("in Patroni's restart, with fastinter %i and an RTO of %i ms", (fastinterMs, rtoMs, verdict) => {
    const step = { fault: 'process', target: 'leader', process: 'patroni', signal: 'kill', hold: '15s' };
    const timing = { step, keyGone: null, firstWrite: 100, config: { haproxy: { fastinterMs, rwRise: 4 } } };
    expect(findVerdict(ask(rtoMs, timing))).toBe(verdict);
  });
});

describe('a dead host', () => {
  const slowDrop = { config: { haproxy: { fall: 9, timeoutCheckMs: 3000 } } };

  it('that closed its connections adds no wait, and the pass says so', () => {
    const events = timeOutage(slowDrop)
      .events()
      .map(({ isSilent: _isSilent, ...event }) => event);
    const result = ask(45_000, slowDrop, events);
    expect([findVerdict(result), findWorstS(result)]).toEqual(['pass', 38.8]);
    expect(listRemarks(result)).toEqual([expect.stringMatching(/power failure/)]);
    expect(listRemarks(ask(60_000, slowDrop))).toEqual([]);
  });
});

describe('a new leader that takes its first write long after HAProxy has admitted it', () => {
  const late = { ...STOP, admitted: 5400, writable: 11_600, firstWrite: 11_700 };

  it('gets no fix that promises the time of the checks', () => {
    const timing = { ...late, step: SWITCHOVER.step, config: { haproxy: { fall: 1 } } };
    const result = ask(10_000, timing);
    expect(findVerdict(result)).toBe('fail');
    expect(findFix(result)?.outage?.worstMs ?? Infinity).toBeGreaterThan(11_600);
  });

  it('has waited for loop_wait with quorum commit and two nodes', () => {
    const timing = { ...late, config: { patroni: { synchronousMode: true, quorumCommit: true } } };
    const events = timeOutage(timing)
      .log(FAULT_MS + 1600, 'patroni2', 'accepting')
      .events()
      .map((one) =>
        one.kind === 'run-start' ? { ...one, nodes: one.nodes.filter(({ name }) => name !== 'patroni3') } : one,
      );
    const result = ask(10_000, timing, events);
    expect(result.causes[0].timeSpent.map(({ timer }) => timer)).toContain('quorum-change');
    expect(listEdits(result)).toContain('loop_wait');
  });
});
