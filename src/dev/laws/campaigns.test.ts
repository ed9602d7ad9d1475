import * as fc from 'fast-check';
import { describe, expect } from 'vitest';
import { exitCodeOfVerdict } from '../../cli/exit-code.js';
import { analyse } from '../../commands/campaign/analyse.js';
import { compareWithBaseline } from '../../commands/campaign/baseline.js';
import { campaignSchema, type CampaignResult, type Round } from '../../commands/campaign/campaign.js';
import { DEFAULT_MAX_REGRESSION } from '../../commands/campaign/regression.js';
import { addRepeat, listRepeats } from '../../commands/campaign/repeats.js';
import { renderCampaignJUnit } from '../../commands/campaign/report/junit.js';
import { roundOf } from '../../commands/campaign/round.js';
import { planRound } from '../../commands/campaign/schedule.js';
import { campaignByHand, cellByHand } from '../../commands/campaign/testing/example.js';
import { formatDuration } from '../../core/units.js';
import { findSafeLimits } from './cases.js';
import { addHarm, type Harm } from './harms.js';
import { law } from './law.js';
import { buildHistory, IDLE, judgeRun, SATURATED, type Limits, type Setup } from './testing/setups.js';

const ROUNDS = 10;
const SETUP: Setup = { recording: 'one-fault', roles: { shop: 'stored', blog: 'absent', wiki: 'absent' }, slowed: [] };
const SOUND = buildHistory(SETUP);
const { rtoMs } = findSafeLimits(SOUND);
const BEST_FIRST = ['pass', 'inconclusive', 'fail'];

/** Some rounds of a campaign have a harm, which no repeat shows again. */
interface Trial {
  harm: Harm;
  harmedRounds: number;
  isBusy: boolean;
  areRepeatsBusy: boolean;
}

const soundRounds = new Map<string, Round>();

function judgeRound(limits: Limits, isBusy: boolean, harm?: Harm): Round {
  const key = JSON.stringify([limits, isBusy]);
  const known = soundRounds.get(key);
  if (known && !harm) return known;
  const result = judgeRun(SETUP, harm ? addHarm(SOUND, harm) : SOUND, limits, isBusy ? SATURATED : IDLE);
  const plan = planRound({ seed: 42, schedule: 'balanced' }, 1);
  const round = roundOf(plan, result, { stack: 1, directory: '', loopOffsetMs: 0, sinceLoopMs: 0 });
  if (!harm) soundRounds.set(key, round);
  return round;
}

function buildCampaign(usual: Round, first: readonly Round[] = []): ReturnType<typeof campaignByHand> {
  const rounds = Array.from({ length: ROUNDS }, (_, index) => ({
    ...(first[index] ?? usual),
    ...planRound({ seed: 42, schedule: 'balanced' }, index + 1),
  }));
  return campaignByHand([cellByHand(rounds)]);
}

/** Runs the repeats that the campaign asks for. Without limits, it is compared with an idle baseline. */
function finishCampaign(trial: Trial, harmed: Round, limits?: Limits): CampaignResult {
  const campaign = buildCampaign(judgeRound(limits ?? {}, trial.isBusy), Array(trial.harmedRounds).fill(harmed));
  const baseline = buildCampaign(judgeRound({}, false));
  const compare = () => (limits ? null : compareWithBaseline(campaign, baseline, 'old.json', DEFAULT_MAX_REGRESSION));
  const repeated = judgeRound(limits ?? {}, trial.areRepeatsBusy);
  for (let repeats = listRepeats(campaign, compare()); repeats.length > 0; repeats = listRepeats(campaign, compare()))
    for (const repeat of repeats)
      addRepeat(campaign, repeat, { ...repeated, ...planRound(campaign, repeat.round.round) });
  const result = analyse(campaign, compare());
  expectAgreement(result);
  return result;
}

function expectAgreement(result: CampaignResult): void {
  const [, failures, skipped] = /failures="(\d+)" errors="0" skipped="(\d+)"/.exec(renderCampaignJUnit([result])) ?? [];
  expect(failures !== '0' ? 'fail' : skipped !== '0' ? 'inconclusive' : 'pass').toBe(result.verdict);
  expect(exitCodeOfVerdict(result)).toBe(['pass', 'fail', 'inconclusive'].indexOf(result.verdict));
  expect(campaignSchema.parse(JSON.parse(JSON.stringify(result))).cells).toEqual(result.cells);
}

function drawTrials(harm: fc.Arbitrary<Harm>): fc.Arbitrary<Trial> {
  const harmedRounds = fc.integer({ min: 1, max: ROUNDS - 1 });
  return fc.record({ harm, harmedRounds, isBusy: fc.constantFrom(true, true, false), areRepeatsBusy: fc.boolean() });
}

function drawOutages(min: number, max: number, victims: Harm['victim'][]): fc.Arbitrary<Harm> {
  return fc.record({
    kind: fc.constantFrom('outage', 'hang'),
    victim: fc.constantFrom(...victims),
    lengthMs: fc.integer({ min, max }),
    place: fc.integer({ min: 50, max: 60 }).map((percent) => percent / 100),
  });
}

/** The harmed rounds had to lower their load, so that the campaign replaces them. */
const lower = (round: Round, isLowered: boolean): Round =>
  isLowered ? { ...round, loweredWritesPerSecond: 10 } : round;
const explain = ({ headline, details }: CampaignResult): string => `${headline} ${details}`;

describe('a campaign with a limit', () => {
  const far = fc.tuple(
    drawTrials(drawOutages(rtoMs + 8000, rtoMs + 20_000, ['haproxy', 'libpq', 'shop'])),
    fc.boolean(),
  );
  law('never passes with a round far beyond it', { of: far, count: 6 }, ([trial, isLowered]) => {
    const harmed = lower(judgeRound({ rtoMs }, trial.isBusy, trial.harm), isLowered && trial.isBusy);
    const result = finishCampaign(trial, harmed, { rtoMs });
    expect(result.verdict, explain(result)).not.toBe('pass');
    expect(explain(result)).toMatch(/round/i);
  });

  const longestMs = Math.max(...judgeRun(SETUP, SOUND, {}).outages.map(({ measuredMs }) => measuredMs));
  const near = fc.tuple(drawTrials(drawOutages(1, 1, ['haproxy'])), fc.integer({ min: 1000, max: 1500 }));
  law(
    'passes a busy switchover just beyond it after good repeats, and shows it',
    { of: near, count: 3 },
    ([trial, byMs]) => {
      const harmed = judgeRound({ rtoMs: longestMs - byMs }, true);
      const result = finishCampaign({ ...trial, isBusy: true }, harmed, { rtoMs });
      expect(result.verdict, explain(result)).toBe('pass');
      expect(explain(result)).toContain(formatDuration(harmed.writeOutages?.longestMs ?? 0));
      expect(explain(result).match(/Round \d+ missed a limit/g)).toHaveLength(trial.harmedRounds);
    },
  );
});

describe('a comparison with a baseline', () => {
  const losses = fc.record({
    kind: fc.constant('lag'),
    victim: fc.constant('haproxy'),
    lengthMs: fc.integer({ min: 2000, max: 6000 }),
    place: fc.constant(0),
  });
  const harms = fc.oneof(losses, drawOutages(12_000, 25_000, ['haproxy']));
  law('never passes lost writes or a long further outage', { of: drawTrials(harms), count: 6 }, (trial) => {
    const harmed = judgeRound({}, trial.isBusy, trial.harm);
    const fewer = finishCampaign(trial, harmed);
    const more = finishCampaign({ ...trial, harmedRounds: trial.harmedRounds + 1 }, harmed);
    expect(fewer.verdict, explain(fewer)).not.toBe('pass');
    expect(BEST_FIRST.indexOf(more.verdict), explain(more)).toBeGreaterThanOrEqual(BEST_FIRST.indexOf(fewer.verdict));
  });

  law('keeps the lost writes of a round that was replaced', { of: drawTrials(losses), count: 2 }, (trial) => {
    const result = finishCampaign(trial, lower(judgeRound({}, trial.isBusy, trial.harm), true));
    expect(result.verdict, explain(result)).not.toBe('pass');
  });

  const stalls = drawTrials(drawOutages(300, 800, ['haproxy', 'shop']));
  law('never fails for a moment’s stall on a busy machine', { of: stalls, count: 2 }, (trial) => {
    const result = finishCampaign({ ...trial, isBusy: true }, judgeRound({}, true, trial.harm));
    expect(result.verdict, explain(result)).not.toBe('fail');
  });
});
