import { expect, it } from 'vitest';
import type { RunResult } from '../../../verdict/explain/run-result.js';
import { judge } from '../../../verdict/judge/judge.js';
import { FROZEN_SCENARIO, frozenLeader } from '../../../verdict/judge/testing/cases.js';
import { askWorstCase, timeOutage } from '../../../verdict/judge/testing/timed-outage.js';
import { analyse } from '../analyse.js';
import { campaignSchema } from '../campaign.js';
import { roundOf } from '../round.js';
import { planRound } from '../schedule.js';
import { campaignByHand, cellByHand, roundByHand } from '../testing/example.js';
import { renderCampaignSummary } from './terminal.js';
import { toMarkdown } from '../../../verdict/report/document/markdown.js';
import { compareWithBaseline } from '../baseline.js';
import { DEFAULT_MAX_REGRESSION } from '../regression.js';
import { campaignPage } from './page.js';

/** The printed result of a stored campaign with two such rounds. */
function print(result: RunResult): string {
  const rest = { stack: 1, directory: 'rounds/01', loopOffsetMs: 300, sinceLoopMs: null };
  const rounds = [1, 2].map((round) => roundOf(planRound({ seed: 42 }, round), result, rest));
  const stored = campaignSchema.parse(campaignByHand([cellByHand(rounds)]));
  return renderCampaignSummary(analyse(stored), { width: 200, color: false, directory: 'reports' });
}

it.each([
  [false, 'without end'],
  [true, '48.0 s'],
])('in strict mode with use_pg_rewind: %s, the outage is at worst %s', (use_pg_rewind, worst) => {
  const config = { patroni: { synchronousMode: true, synchronousModeStrict: true } };
  const scenario = askWorstCase(600_000, {}, { stack: { patroni: { postgresql: { use_pg_rewind } } } });
  expect(print(judge(scenario, timeOutage({ config }).events()))).toMatch(
    new RegExp(`write outage .*at worst ${worst}`),
  );
});

it("adds up a second primary's erased writes in the row of lost writes, which gets no tick", () => {
  const all = frozenLeader().events();
  const directRows = all.filter(({ kind }) => kind === 'direct-write').length;
  const result = judge(
    FROZEN_SCENARIO,
    all.map((one) => (one.kind === 'final-read' ? { ...one, directRows } : one)),
  );
  const count = result.splitBrain.staleWrites;
  expect(print(result)).toMatch(
    new RegExp(
      `· lost writes .*${2 * count} direct writes to a second primary were erased \\(2 of 2 rounds, over up to 9.60 s\\)`,
    ),
  );
});

it('gives a regression one size on the whole page', () => {
  const side = (...all: number[]) => campaignByHand([cellByHand(all.map((ms, index) => roundByHand(index + 1, ms)))]);
  const before = side(21_000, 22_000, 25_700, 26_000, 27_000);
  const after = side(36_000, 32_000, 32_600, 35_000, 31_000);
  const comparison = compareWithBaseline(after, before, 'base.json', DEFAULT_MAX_REGRESSION);
  expect(comparison.cells[0]?.changes.writeOutage?.estimate).not.toBe(6900);
  const text = toMarkdown(campaignPage({ ...analyse(after), comparison }));
  const sizes = [
    /([\d.]+ s) longer; mostly/,
    /writes were down ([\d.]+ s) longer/,
    /\| write outage .*?\| \+([\d.]+ s)/,
  ];
  expect(sizes.map((size) => size.exec(text.replaceAll('*', ''))?.[1])).toEqual(['6.90 s', '6.90 s', '6.90 s']);
});
