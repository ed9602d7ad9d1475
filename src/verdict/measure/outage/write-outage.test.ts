import { describe, expect, it } from 'vitest';
import type { HistoryEvent, Write } from '../../../history/events.js';
import { upgradeHistory } from '../../../history/upgrade.js';
import { scenario } from '../../judge/testing/cases.js';
import { indexFacts } from '../events/facts.js';
import { longest } from '../../../core/interval.js';
import {
  downWithin,
  firstFailure,
  firstOnNewTimeline,
  outageBounds,
  writeOutageOf,
  writeOutagesOf,
} from './write-outage.js';
import { beginRun, listFacts, span } from '../../judge/testing/parts.js';

const LOAD = { writesPerSecond: 100, readsPerSecond: 50 };

type Given = Pick<Write, 'startMs' | 't' | 'nth' | 'firstByteMs' | 'host' | 'askedMs'> & {
  failed?: true;
  stage?: Write['stage'];
};

/** The bounds of an outage, from the writes around it and other events. */
function between(writes: readonly Given[], others: readonly object[] = []) {
  const events = writes.map(({ failed, ...given }, seq) => ({
    kind: 'write',
    unc: 0,
    src: 'writer-0',
    writer: 0,
    seq,
    stage: 'execute',
    ...given,
    outcome: failed ? 'rejected' : 'ok',
    ...(failed ? { code: 'CLOSED' } : {}),
  }));
  const history = [...events, ...others].map((event, id) => ({ ...event, id }) as unknown as HistoryEvent);
  const facts = indexFacts(history, LOAD);
  const outage = longest(writeOutagesOf(facts));
  if (!outage) throw new Error('no outage');
  return outageBounds(facts, outage);
}

const BEFORE = [
  { startMs: 990, t: 992 },
  { startMs: 1000, t: 1002 },
];
const refused = (...startsMs: number[]) =>
  startsMs.map((startMs) => ({ startMs, t: startMs + 1, failed: true as const }));

describe('between what lengths the write service was down', () => {
  it('is shorter than what was seen by the pace before it, the attempts’ at its end and the new session', () => {
    const writes = [...BEFORE, ...refused(1010, 1490, 1495), { startMs: 1500, t: 1509 }];
    // Seen: 507. The write of 1010 would have been answered at 1012, and the way was still closed at 1495.
    expect(between(writes)).toEqual({ minMs: 1495 - 1012, maxMs: 507 });
  });
  it('begins when the next write would have been answered, however late that one was sent', () => {
    const writes = [...BEFORE, ...refused(1017, 1495), { startMs: 1500, t: 1509 }];
    expect(between(writes).minMs).toBe(1495 - 1019);
  });
  it('begins as late as the slowest answer of the second before would have come', () => {
    const after = (slow: Given) => {
      const steady = [100, 300, 500, 700, 900].map((startMs) => ({ startMs, t: startMs + 2 }));
      const before = [slow, ...steady].sort((one, other) => one.t - other.t);
      return between([...before, ...BEFORE, ...refused(1010, 1495), { startMs: 1500, t: 1509 }]).minMs;
    };
    expect(after({ startMs: 710, t: 724 })).toBe(1495 - (1010 + 14));
    // Longer than a second ago; the first write of a session; too slow for a commit, so it counts as 50 ms.
    expect(after({ startMs: -20, t: 1 })).toBe(1495 - 1012);
    expect(after({ startMs: 710, t: 724, nth: 1 })).toBe(1495 - 1012);
    expect(after({ startMs: 600, t: 724 })).toBe(1495 - (1010 + 50));
  });
  it('ends after an attempt that waited until the proxy closed it: until then there was no server', () => {
    const waited = { startMs: 1100, t: 1490, failed: true, stage: 'connect' } as const;
    const writes = [...BEFORE, ...refused(1010), waited, { startMs: 1500, t: 1509 }];
    expect(between(writes).minMs).toBe(1490 - 1012);
  });
  it('does not take a write long after the last one for the next', () => {
    const writes = [...BEFORE, ...refused(1300, 1495), { startMs: 1500, t: 1509 }];
    expect(between(writes).minMs).toBe(1495 - 1012);
  });
  it('ends within a write of the answer to one that hung on an open session, however long it hung', () => {
    // 8 ms until the write was sent, and 3 ms for the answer.
    expect(between([...BEFORE, { startMs: 1010, t: 1509 }])).toEqual({ minMs: 507 - 10 - 8 - 3, maxMs: 507 });
  });
  it('ends within a session of the answer to a write that hung on a new one', () => {
    expect(between([...BEFORE, { startMs: 1010, t: 1509, firstByteMs: 1014 }]).minMs).toBe(507 - 10 - 8 - 11);
  });
  it('lasts as long as commits hang, also beyond the statement time-out of the pool', () => {
    const givenUp = { startMs: 1010, t: 31_010, failed: true as const };
    const { minMs } = between([...BEFORE, givenUp, { startMs: 31_100, t: 54_002, firstByteMs: 31_104 }]);
    expect(minMs).toBe(53_000 - 10 - 10 - 11);
  });
  it('may have ended when the server began to answer a session that it was slow to serve', () => {
    const asked = [...BEFORE, ...refused(1010, 1495)];
    // The begin of the last unanswered attempt; the rest of the time was the server's.
    expect(between([...asked, { startMs: 1500, t: 1600, firstByteMs: 1510 }]).minMs).toBe(1495 - 1012);
    // The attempt began in silence. The service was back by 1556; when between 1495 and 1500 others would have been
    // answered is unknown.
    expect(between([...asked, { startMs: 1500, t: 1600, firstByteMs: 1560 }]).minMs).toBe(1556 - 5 - 1012);
    // No commit takes this long: the write waited for the end of the outage.
    expect(between([...asked, { startMs: 1500, t: 3000, firstByteMs: 1510 }]).minMs).toBe(1998 - 10 - 5 - 11);
  });
  it('may have ended that much earlier where sessions opened slowly before it, too', () => {
    const opened = [300, 500, 700].map((startMs) => ({ startMs, t: startMs + 50, firstByteMs: startMs + 20, nth: 1 }));
    const writes = [...BEFORE, ...refused(1010, 1495), { startMs: 1500, t: 2600, firstByteMs: 1510 }];
    // 1.1 s: as long as 22 new sessions of this machine, and 100 of a quiet one, where it can only have waited.
    expect(between([...opened, ...writes]).minMs).toBe(1495 - 1012);
    expect(between(writes).minMs).toBe(1598 - 10 - 5 - 11);
  });
  it('does not take the refusal of a session that was there before for a question whether others are let in', () => {
    const again = [{ startMs: 1498, t: 1499, nth: 7, failed: true as const }];
    const writes = [...BEFORE, ...refused(1010, 1490), ...again, { startMs: 1500, t: 1509 }];
    expect(between(writes).minMs).toBe(1490 - 1012);
    const anew = again.map((write) => ({ ...write, nth: 1 }));
    expect(between([...BEFORE, ...refused(1010, 1490), ...anew, { startMs: 1500, t: 1509 }]).minMs).toBe(1498 - 1012);
  });
  it('asks of a list of hosts when the one that then took the write was last asked by itself', () => {
    const ask = (host: string, startMs: number) => ({ startMs, t: startMs + 1, failed: true as const, host });
    const first = { startMs: 1500, t: 1505, host: 'patroni2' };
    const others = [ask('patroni2', 1488), ask('patroni1', 1494), ask('patroni3', 1498)];
    expect(between([...BEFORE, ...refused(1010), ...others, first]).minMs).toBe(1488 - 1012);
  });
  it('ends when the host that let the session in was asked, not when the pass over the list began', () => {
    // 400 ms went to a silent host. Without another question the leader may have been back for as long.
    const pass = { startMs: 1100, t: 1509, firstByteMs: 1503, askedMs: 1500 };
    expect(between([...BEFORE, ...refused(1010), pass]).minMs).toBe(0);
    expect(between([...BEFORE, ...refused(1010), { ...pass, startMs: 1490 }]).minMs).toBe(0);
    expect(between([...BEFORE, ...refused(1010, 1495), pass]).minMs).toBe(1495 - 1012);
  });
  it('is wider where attempts were skipped', () => {
    const skipped = { kind: 'skipped', t: 1500, unc: 0, src: 'writer', count: 40, fromMs: 1300 };
    const { minMs } = between([...BEFORE, ...refused(1010, 1495), { startMs: 1500, t: 1509 }], [skipped]);
    // The skipped attempts count at both ends: they lie within a second of each.
    expect(minMs).toBe(507 - (10 + 200) - 200 - 9);
  });
  it('may be longer than what was seen by what the workload was late in reading the last acknowledgement', () => {
    const late = { kind: 'loop-delay', t: 1100, unc: 0, src: 'workload', thread: 'workload', periodMs: 200, maxMs: 30 };
    const { minMs, maxMs } = between([...BEFORE, ...refused(1010, 1495), { startMs: 1500, t: 1509 }], [late]);
    expect({ minMs, maxMs }).toEqual({ minMs: 507 - 30 - 30 - 9, maxMs: 537 });
  });
});

describe('the least length of an outage from 1002 ms on', () => {
  const hang = (startMs: number, t: number, more = {}) => ({ startMs, t, nth: 1, failed: true, ...more });
  const back = { startMs: 9000, t: 9009 };

  // Two writes that hang on new sessions show that the route led to their node until a second before the earlier gave up.
  it.each([
    ['several hung probes', [hang(2000, 7000), hang(2100, 6000), hang(2200, 8000), hang(2300, 5000)], 6000],
    ['probes that hung beyond its end', [hang(2000, 12_000), hang(2100, 12_000)], 8000],
    ['one hung probe', [hang(2000, 7000)], 2000],
    ['one, and a connection that hung', [hang(2000, 7000), hang(1900, 7000, { stage: 'handshake' })], 2000],
    ['one, and an older session', [hang(2000, 7000), hang(1900, 7000, { nth: 2 })], 2000],
    ['one, and a write from its start', [hang(2000, 7000), hang(1052, 7000)], 2000],
    ['one, and a write from after its end', [hang(2000, 7000), hang(9000, 12_000)], 2000],
    ['one, and a quick failure at another host', [hang(2000, 7000), hang(6000, 7000, { host: 'other' })], 2000],
    ['a write that began in it and was overtaken', [{ startMs: 8000, t: 9500 }], 8000],
    [
      'a write that took too long to be its own',
      [{ startMs: 8000, t: 14_010 }, { startMs: 9010, t: 9012 }, ...refused(3000)],
      3000,
    ],
  ])('reaches the last sign of it, with %s', (_what, writes, untilMs) => {
    expect(between([...BEFORE, ...refused(1010), ...writes, back]).minMs).toBe(untilMs - 1012);
  });

  it('begins with the next write, also if that one hung and was acknowledged', () => {
    expect(
      between([...BEFORE, ...refused(995, 1000, 1495), { startMs: 1020, t: 1600 }, { startMs: 1500, t: 1509 }]).minMs,
    ).toBe(1495 - 1022);
  });

  it('reaches a write on an old session that got no answer', () => {
    const unanswered = { kind: 'write', startMs: 1498, t: 1499, nth: 7, outcome: 'indeterminate', stage: 'execute' };
    expect(between([...BEFORE, ...refused(1010), { startMs: 1500, t: 1509 }], [unanswered]).minMs).toBe(1498 - 1012);
  });

  it('allows for an answer of up to four new sessions, where one takes 50 ms', () => {
    const opened = [300, 400, 500].map((startMs) => ({ startMs, t: startMs + 50, firstByteMs: startMs + 20, nth: 1 }));
    const writes = [...opened, { startMs: 500, t: 800 }, ...BEFORE, ...refused(1010, 1495), { startMs: 1500, t: 1509 }];
    expect(between(writes).minMs).toBe(1495 - (1010 + 200));
  });

  it('allows for an answer as slow as the last one, although that one opened its session', () => {
    const writes = [BEFORE[0], { startMs: 982, t: 1002, nth: 1 }, ...refused(1010, 1495), { startMs: 1500, t: 1509 }];
    expect(between(writes).minMs).toBe(1495 - 1030);
  });
});

describe('the outages of a run with a fault at 5 s', () => {
  /** Writes are down from 2 s to 4 s, from 6 s to 11 s and from 12 s to 14 s. The last gap ends on timeline 2. */
  const run = () =>
    beginRun()
      .fault({ fault: 'kill', target: 'leader', node: 'patroni1' }, { injecting: 5000 })
      .acks({ from: 1000, to: 2001, every: 500 })
      .acks({ from: 4000, to: 6001, every: 500 })
      .acks({ from: 11_000, to: 12_001, every: 500 })
      .acks({ from: 14_000, to: 15_001, every: 500, timeline: 2 });
  const elect = (t: number, oldTimeline = 1) => ({ change: {}, taken: { t }, oldTimeline });

  it.each([
    ['the longest', { taken: null }, 6000],
    ['the longest since the fault that moved the key', { taken: null, causedBy: { beganMs: 11_000 } }, 12_000],
    ['the one that ends on a new timeline', elect(8000), 12_000],
    ['else the one in which the key was taken', elect(13_000, null), 12_000],
    ['and the longest if it was taken in none', elect(11_500, null), 6000],
  ])('have as their main one %s', (_what, leadership, fromMs) => {
    const { main, all } = writeOutageOf(listFacts(run()), leadership);
    expect([main.fromMs, all]).toMatchObject([fromMs, [span(6000, 11_000), span(12_000, 14_000)]]);
  });

  it('have as their main and worst one an outage that never ended, however short', () => {
    const facts = listFacts(run().fails({ from: 15_100, to: 16_000, every: 100 }));
    const { main, worst, ofFailover, neverEnded } = writeOutageOf(facts, elect(13_000));
    expect([main.fromMs, worst.fromMs, ofFailover.main.fromMs, neverEnded]).toEqual([15_000, 15_000, 12_000, true]);
    expect(writeOutageOf(facts, elect(17_000, 2)).ofFailover.neverEnded).toBe(true);
  });

  it.each([
    ["the load's", { t: 5000 }, 1],
    ['one before the fault', { t: 4999 }, 0],
    ['one of the drain', { t: 15_300, startMs: 15_200 }, 0],
    ['a probe of one host', { host: 'patroni2' }, 0],
    ["the end probe's first", { writer: 10, nth: 1 }, 0],
    ["the end probe's on a replica", { writer: 10, nth: 2, code: '25006' }, 0],
    ["the end probe's after it has joined the load", { writer: 10, nth: 2 }, 1],
  ])('count a failed write or not: %s', (_what, write, count) => {
    const failed = { kind: 'write', t: 7000, startMs: 4900, writer: 0, outcome: 'rejected', code: 'CLOSED', ...write };
    const facts = listFacts(run().phase('drain', 15_100).add(failed));
    expect(writeOutageOf({ ...facts, start: { load: { writers: 10 } } }, { taken: null }).failures.count).toBe(count);
  });

  it('name the others beside the main one, and the failed writes', () => {
    const facts = listFacts(run().fails({ from: 7000, to: 7001 }));
    const { others, failures } = writeOutageOf(facts, elect(13_000));
    expect([others, failures.first]).toMatchObject([[span(6000, 11_000)], [facts.unacknowledged[0]?.id]]);
  });

  it('give the time that writes were down within an interval', () => {
    expect(downWithin(listFacts(run()), span(7000, 12_500))).toBe(4500);
  });

  it('give the first write on the new timeline, and the one before it', () => {
    const find = (leadership: object) => firstOnNewTimeline(listFacts(run()), leadership);
    expect(find(elect(0))).toMatchObject({ last: { t: 12_000 }, first: { t: 14_000 } });
    expect([find(elect(0, 2)), find({ oldTimeline: 1 })]).toEqual([null, null]);
  });

  it('have no such write while a commit hangs at an earlier host of the list', () => {
    const probe = { kind: 'write', stage: 'execute', startMs: 13_900 };
    const passed = run()
      .add({ ...probe, host: 'patroni1', writer: 10, t: 16_000, outcome: 'indeterminate' })
      .add({ ...probe, host: 'patroni2', writer: 11, t: 13_950, outcome: 'ok', timeline: 2 });
    const facts = indexFacts(upgradeHistory(passed.events()), scenario().load);
    expect(firstOnNewTimeline(facts, elect(0))).toBeNull();
  });

  it('give the first failed write of an interval', () => {
    const facts = listFacts(run().fails({ from: 7000, to: 9001, every: 2000 }));
    const find = (fromMs: number, toMs: number) => firstFailure(facts, span(fromMs, toMs))?.t;
    expect([find(7000, 7000), find(7001, 9500), find(7001, 8999)]).toEqual([7000, 9000, undefined]);
  });

  it.each([
    ['the leader', 'patroni1', 'accepting', 4800, [4000, 5000, 11_000, 14_000]],
    ['a replica', 'patroni3', 'accepting', 4800, [4000, 11_000, 14_000]],
    ['a node that is then promoted', 'patroni1', 'promoting', 4800, [4000, 11_000, 14_000]],
    ['the leader, before the first write', 'patroni1', 'accepting', 900, [4000, 11_000, 14_000]],
    ['the leader, after the last write', 'patroni1', 'accepting', 16_000, [4000, 11_000, 14_000]],
  ])('include a quick restart only if it came between two writes to that node: %s', (_what, node, tag, t, endsMs) => {
    const restarted = run()
      .log(t - 200, node, 'shutdown')
      .log(t, node, tag);
    expect(writeOutagesOf(listFacts(restarted)).map(({ toMs }) => toMs)).toEqual(endsMs);
  });
});
