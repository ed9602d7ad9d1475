import { expect, it } from 'vitest';
import { hasNoTimings, leftOutBecause, neverCameBack } from '../../commands/campaign/round.js';
import { formatReadOutage } from '../report/format.js';
import { runIndex } from '../report/run-index/run-index.js';
import { totals } from '../report/run-index/totals.js';
import type { Analysis } from '../measure/analysis.js';
import { runCheck } from '../checks/run-check.js';
import { timings } from '../checks/kinds/timings.js';
import { judge } from '../judge/judge.js';
import { AT, leaderKill, scenario } from '../judge/testing/cases.js';
import { timingsOf } from './timings.js';
import { analyse } from '../checks/analyse.js';

/** The analysis of a killed leader, in which one part crashes. */
function crashing(part: keyof Analysis): Analysis {
  return new Proxy(analyse(scenario(), leaderKill().events()), {
    get: (analysis, name: keyof Analysis) => {
      if (name === part) throw new Error('a bug');
      return analysis[name];
    },
  });
}

it('keeps the timings where only their explanation crashes', () => {
  const analysis = crashing('heldShutdowns');
  expect(timingsOf(analysis)).toMatchObject({ writeOutageMs: 21_110, writeOutages: { count: 1 }, dominant: null });
  expect(timingsOf(analysis).milestones.T8?.atMs).toBe(AT.firstAck);
  expect(runCheck(timings, analysis)).toBeNull();
});

it.each([
  [AT.firstAck, '21.1 s'],
  [AT.streaming, 'at least 28.0 s'],
])('gives reads that are back at %i ms a length only if they came before the heal', (backMs, text) => {
  const run = leaderKill()
    .without(({ kind }) => kind === 'read')
    .reads({ from: 9000, to: AT.killed + 1, every: 100 })
    .failedReads({ from: AT.killed + 100, to: backMs, every: 100 })
    .reads({ from: backMs, to: AT.drain, every: 100 });
  const asked = scenario({ steps: [{ fault: 'kill', target: 'leader', hold: '22s' }, { heal: 'all' }] });
  expect(formatReadOutage(judge(asked, run.events()).timings)).toBe(text);
});

it.each(['outage', 'readOutage', 'milestones', 'phases'] as const)('is inconclusive where %s crashes', (part) => {
  expect(runCheck(timings, crashing(part))).toMatchObject({ verdict: 'inconclusive', measured: 'unknown' });
});

it('counts an unknown outage neither as none nor as endless', () => {
  const analysis = crashing('outage');
  const checks = [runCheck(timings, analysis)].filter((check) => check !== null);
  const result = { ...judge(scenario(), leaderKill().events()), verdict: 'fail' as const, checks };
  result.timings = timingsOf(analysis);
  const round = {
    verdict: result.verdict,
    writeOutageMs: result.timings.writeOutageMs,
    leftOut: leftOutBecause(result),
  };
  expect([hasNoTimings(round), neverCameBack(round)]).toEqual([true, false]);
  expect(totals(runIndex([{ path: 'run', hasReport: false, result }]))).toMatchObject({ longest: null, unmeasured: 1 });
});
