import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import { judge } from '../judge/judge.js';
import type { RunResult } from '../explain/run-result.js';
import { AT, FROZEN_SCENARIO, frozenLeader, leaderKill, scenario } from '../judge/testing/cases.js';
import { renderHtml, renderMarkdown } from './run-document.js';
import { outageCell, rejoinCell } from './run-index/cells.js';
import { renderBriefSummary, renderSummary } from './summary.js';

const SCREEN = { width: 80, color: false, runDir: 'reports/a', reproduce: 'patroni-chaos run a' };
const KILL = leaderKill().events();

function interrupt(events: readonly HistoryEvent[], t: number): HistoryEvent[] {
  const why = { reason: 'interrupted', code: 'INTERRUPTED', message: 'interrupted by SIGINT' } as const;
  return [...events.filter((event) => event.t < t), { kind: 'aborted', id: 1e6, t, unc: 0, src: 'runner', ...why }];
}

function renderAll(result: RunResult, events: readonly HistoryEvent[]): string[] {
  return [renderBriefSummary, renderSummary, renderHtml, renderMarkdown].map((render) =>
    render(result, events, SCREEN).replace(/\s+/g, ' '),
  );
}

function listFailures({ checks }: RunResult): string[] {
  return checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);
}

describe('an interrupted run', () => {
  it.each([AT.killed - 1000, AT.killed + 3000, AT.keyTaken + 100, AT.healed + 1000])('claims nothing at %i ms', (t) => {
    const events = interrupt(KILL, t);
    const result = judge(scenario({}, { writeOutage: '< 30s', staleWrites: '>= 1' }), events);
    expect([result.verdict, listFailures(result)]).toEqual(['inconclusive', []]);
    expect(result.headline).toMatch(
      t < AT.killed ? /^The run was interrupted\.$/ : /^The run was interrupted\. .* down for/,
    );
    expect([outageCell(result).value, rejoinCell(result).value]).toEqual(['unknown', 'unknown']);
    for (const text of renderAll(result, events)) {
      expect(text).toContain('The run was interrupted.');
      expect(text).not.toMatch(
        /never came back|stayed the leader|is still the leader|did not come back|checks passed|✗/,
      );
    }
  });

  it.each([
    ['write-outage', scenario({}, { writeOutage: '< 5s' }), interrupt(KILL, AT.killed + 12_000), 'down for at least'],
    ['write-outage', scenario({}, { writeOutage: 'none' }), interrupt(KILL, AT.healed), 'down for 21.1 s'],
    ['lost-writes', scenario(), interrupt(leaderKill({ lost: 5 }).events(), AT.end), '5 acknowledged writes'],
    ['stale-writes', FROZEN_SCENARIO, interrupt(frozenLeader().events(), AT.drain), 'patroni1'],
  ])('keeps a failure of %s that was proven by then', (name, asked, events, said) => {
    const result = judge(asked, events);
    expect(listFailures(result)).toEqual([name]);
    for (const text of renderAll(result, events))
      expect(text.replaceAll(/\s+/g, ' ')).toMatch(new RegExp(`(✗|❌) .*${said}`));
  });

  it("still says what is different on the user's cluster", () => {
    const events = interrupt(KILL, AT.killed);
    const result = { ...judge(scenario(), events), differences: [{ text: 'The slot cdc is gone.' }] } as RunResult;
    for (const text of renderAll(result, events)) expect(text).toContain('The slot cdc is gone.');
  });
});
