import { expect, it } from 'vitest';
import { judge } from '../../judge/judge.js';
import { FROZEN_SCENARIO, frozenLeader, scenario, steady } from '../../judge/testing/cases.js';
import type { HistoryBuilder } from '../../judge/testing/history.js';
import { lostCell } from '../../report/run-index/cells.js';
import { renderBriefSummary } from '../../report/summary.js';

/** The events, with a final read that lacks that many of the acknowledged direct writes. */
function lacking(builder: HistoryBuilder, count: number) {
  const events = builder.events();
  const directRows = events.filter((one) => one.kind === 'direct-write' && one.outcome === 'ok').length - count;
  return events.map((one) => (one.kind === 'final-read' ? { ...one, directRows } : one));
}

it("shows a second primary's erased writes wherever lost writes are shown, without a tick", () => {
  const stale = judge(FROZEN_SCENARIO, frozenLeader().events()).splitBrain.staleWrites;
  const events = lacking(frozenLeader(), stale);
  const result = judge(FROZEN_SCENARIO, events);
  expect(stale).toBeGreaterThan(0);
  expect(result.writes).toMatchObject({ lost: 0, erased: { count: stale, ofSecondPrimary: stale } });
  const summary = renderBriefSummary(result, events, { width: 200, color: false, runDir: 'run', reproduce: 'again' });
  expect(summary).toMatch(new RegExp(`· lost writes .*${stale} direct writes`));
  expect(lostCell(result)).toMatchObject({ state: 'warn', note: expect.stringContaining(`${stale} direct`) as string });
});

it('does not let an unanswered write that was stored hide one of them', () => {
  const { writes, splitBrain } = judge(FROZEN_SCENARIO, lacking(frozenLeader(), 0));
  expect(writes.erased?.count).toBe(splitBrain.staleWrites);
});

it('has none where every direct write is there', () => {
  expect(judge(scenario(), lacking(steady(), 0)).writes.erased).toBeUndefined();
});
