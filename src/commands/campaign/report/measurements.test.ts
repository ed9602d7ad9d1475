import { expect, it } from 'vitest';
import type { RunResult } from '../../../verdict/explain/run-result.js';
import { judge } from '../../../verdict/judge/judge.js';
import { FROZEN_SCENARIO, frozenLeader } from '../../../verdict/judge/testing/cases.js';
import { askWorstCase, timeOutage } from '../../../verdict/judge/testing/timed-outage.js';
import { analyse } from '../analyse.js';
import { campaignSchema } from '../campaign.js';
import { roundOf } from '../round.js';
import { planRound } from '../schedule.js';
import { campaignByHand, cellByHand } from '../testing/example.js';
import { renderCampaignSummary } from './terminal.js';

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
