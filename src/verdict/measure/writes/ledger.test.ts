import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { indexFacts } from '../events/facts.js';
import { ledgerOf, WriterLedger } from './ledger.js';
import { countRows } from './row-difference.js';
import { history } from '../../judge/testing/history.js';

const LOAD = { writesPerSecond: 100, readsPerSecond: 50 };

describe('the rows of a final read', () => {
  it('answer as a set would', async () => {
    const run = fc
      .tuple(fc.integer({ min: 1, max: 60 }), fc.integer({ min: 0, max: 8 }))
      .map(([from, length]) => [from, from + length] as [number, number]);
    await fc.assert(
      fc.property(fc.array(run, { maxLength: 8 }), (runs) => {
        const set = new Set(
          runs.flatMap(([from, to]) => Array.from({ length: to - from + 1 }, (_, index) => from + index)),
        );
        expect(countRows({ '0': runs })).toBe(set.size);
        const ledger = new WriterLedger();
        const outcomeOf = (seq: number) => (['ok', 'rejected', 'indeterminate'] as const)[seq % 3] ?? 'ok';
        const all = Array.from({ length: 70 }, (_, index) => index + 1);
        for (const seq of all) ledger.add({ seq, outcome: outcomeOf(seq) });
        const { lost, recovered, unexpected } = ledger.against(runs);
        const of = (outcome: string, isThere: boolean) =>
          all.filter((seq) => outcomeOf(seq) === outcome && set.has(seq) === isThere);
        expect([lost, recovered, unexpected].map((rows) => all.filter((seq) => rows.has(seq)))).toEqual([
          of('ok', false),
          of('indeterminate', true),
          of('rejected', true),
        ]);
      }),
    );
  });
});

describe('the ledger', () => {
  const facts = (leaderReads = true) => {
    const builder = history()
      .start()
      .acks({ from: 0, to: 100 })
      .acks({ from: 100, to: 130, lost: true })
      .acks({ from: 130, to: 150, localOnly: true })
      .fails({ from: 200, to: 240 })
      .fails({ from: 240, to: 250, applied: true })
      .fails({ from: 250, to: 290, code: 'ABANDONED' })
      .fails({ from: 300, to: 320, outcome: 'indeterminate', code: 'TIMEOUT', stage: 'execute' })
      .fails({ from: 320, to: 350, outcome: 'indeterminate', code: 'ECONNRESET', stage: 'execute', applied: true })
      .strangeRow(9, 777)
      .strangeRow(42, 1);
    if (leaderReads) builder.finalReads(1000, 1, 'patroni1');
    return indexFacts(builder.events(), LOAD);
  };

  it('tell the fate of every write, but for those that the harness itself called off', () => {
    const ledger = ledgerOf(facts(), 'patroni1');
    expect(ledger.counts).toEqual({
      attempted: 25,
      acknowledged: 13,
      rejected: 5,
      indeterminate: 7,
      lost: 3,
      recovered: 5,
      unexpected: 3,
      duplicated: 0,
    });
    expect(ledger.neverAttempted).toBe(2);
  });
  it('say nothing of losses without the leader’s read', () => {
    const ledger = ledgerOf(facts(false), 'patroni1');
    expect(ledger).toMatchObject({ truth: null, counts: { attempted: 25, lost: 0, unexpected: 0 } });
  });
});

it("the ledger reads the leader's last good read, and leaves the rows of clients to them", () => {
  const read = { kind: 'final-read', node: 'patroni1', ok: true, present: { 0: [[1, 1]], 100: [[1, 5]] } };
  const events = history()
    .start()
    .acks({ from: 0, to: 1 })
    .add({ kind: 'client-start', t: 0, writer: 100 })
    .add({ ...read, t: 1000, duplicated: [{ writer: 0 }, { writer: 100 }] })
    .add({ ...read, t: 1100, node: 'patroni2', present: {} })
    .add({ ...read, t: 1200, ok: false, present: {} })
    .events();
  expect(ledgerOf(indexFacts(events, LOAD), 'patroni1').counts).toMatchObject({
    lost: 0,
    unexpected: 0,
    duplicated: 1,
  });
});
