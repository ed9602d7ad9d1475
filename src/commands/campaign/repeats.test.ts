import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { campaignCommand } from '../../cli/campaign/campaign.js';
import { EnvironmentError, InterruptedError } from '../../core/errors.js';
import { judge } from '../../verdict/judge/judge.js';
import { AT, leaderKill, scenario } from '../../verdict/judge/testing/cases.js';
import { analyse } from './analyse.js';
import { compareWithBaseline } from './baseline.js';
import { campaignSchema, type Campaign, type Round } from './campaign.js';
import { checkCampaign } from './check-campaign.js';
import { mergeCampaigns } from './merge.js';
import { packRun } from './queue/run-files.js';
import { spreadCampaign } from './queue/spread-campaign.js';
import type { Collect } from './queue/spread.js';
import { DEFAULT_MAX_REGRESSION } from './regression.js';
import { addRepeat } from './repeats.js';
import { roundOf } from './round.js';
import { recordCampaign, type CampaignOptions } from './run-campaign.js';
import { alternateRounds, planRound } from './schedule.js';
import { campaignByHand, cellByHand, roundByHand, roundsAround } from './testing/example.js';

const BUSY = { isMachineBusy: true };
const IDLE = { isMachineBusy: false };
const MISS: Partial<Round> = {
  ...BUSY,
  verdict: 'inconclusive',
  doubts: [{ check: 'write-outage', miss: 'Writes were down for too long.', excessMs: 1000 }],
};
const DISTURBED: Partial<Round> = { ...BUSY, verdict: 'inconclusive', leftOut: 'timeline', isDisturbed: true };

const make = (ms: number, change: (round: number) => Partial<Round> | false, more: Partial<Campaign> = {}) =>
  campaignByHand([cellByHand(roundsAround(ms, 10).map((one) => ({ ...one, ...change(one.round) })))], more);

/** Ends a campaign as the command does. `answer` gives the result of each repeat. */
async function finish(campaign: Campaign, answer: (index: number) => Partial<Round>, baseline?: Campaign) {
  const repeated: number[] = [];
  const options = {
    campaign,
    store: { write: () => Promise.resolve() },
    signal: new AbortController().signal,
    compare: () => (baseline ? compareWithBaseline(campaign, baseline, 'b', DEFAULT_MAX_REGRESSION) : null),
    reporter: { repeatsBegin: () => undefined },
  } as unknown as CampaignOptions;
  const { result } = await recordCampaign(options, {
    runRounds: () => Promise.resolve(),
    runRepeats: (repeats) => {
      for (const repeat of repeats) {
        const { round } = repeat.round;
        if (repeated.length > 100) throw new Error('it does not end');
        addRepeat(campaign, repeat, roundByHand(round, 22_500, answer(repeated.length)));
        repeated.push(round);
      }
      return Promise.resolve();
    },
  });
  return { ...result, repeated };
}

describe('a run on a busy machine', () => {
  const assess = (history: ReturnType<typeof leaderKill>, changes: object) => {
    const expected = scenario({ expect: { leader: 'changes', writeOutage: 'any', ...changes } });
    const run = judge(expected, history.machine({ from: AT.killed, to: AT.drain }).events());
    return roundOf(roundByHand(1, 0), run, { stack: 1, directory: '', loopOffsetMs: 0, sinceLoopMs: 0 });
  };

  it('keeps its time if it misses a limit by little', () => {
    const limitMs = (assess(leaderKill(), {}).writeOutageMs ?? 0) - 300;
    expect(assess(leaderKill(), { writeOutage: `< ${limitMs}ms` })).toMatchObject({
      verdict: 'inconclusive',
      leftOut: null,
      doubts: [{ check: 'write-outage', miss: expect.stringContaining('were down for') as string }],
    });
  });
});

describe('a miss of a busy round', () => {
  it.for([
    ['fails if two repeats miss too', [MISS, MISS], 'fail'],
    ['passes if two repeats pass', [BUSY, BUSY], 'pass'],
    ['passes after one repeat on an idle machine', [IDLE], 'pass'],
    ['stays open if the repeats disagree', [BUSY, MISS], 'inconclusive'],
    [
      'stays open if they miss something else',
      [MISS, { ...MISS, doubts: [{ check: 'rejoin', miss: 'No.' }] }],
      'inconclusive',
    ],
    ['fails if a repeat fails', [{ verdict: 'fail', cause: 'Split-brain.' }], 'fail'],
    ['is not decided by a disturbed repeat', [DISTURBED, MISS, MISS], 'fail'],
  ] as [string, Partial<Round>[], string][])('%s', async ([, answers, verdict]) => {
    const result = await finish(
      make(22_500, (round) => round === 4 && MISS),
      (index) => answers[index] ?? {},
    );
    expect([result.verdict, result.repeated]).toEqual([verdict, answers.map(() => 4)]);
    expect(result.counts).toMatchObject({ done: 10, counted: 10 });
    expect(campaignSchema.parse(result).cells).toEqual(result.cells);
  });

  it('is confirmed only once if every round misses', async () => {
    const { verdict, repeated } = await finish(
      make(22_500, () => MISS),
      () => MISS,
    );
    expect([verdict, repeated.length]).toEqual(['fail', 2]);
  });

  it("causes no further fault on the user's own cluster", async () => {
    const { verdict, repeated } = await finish(
      make(22_500, () => MISS, { projectOptions: '--ssh db1' }),
      () => MISS,
    );
    expect([verdict, repeated]).toEqual(['inconclusive', []]);
  });
});

describe('a round that load has disturbed', () => {
  it.for([
    ['by the judge', DISTURBED],
    ['by a second failover', { ...BUSY, failovers: 2 }],
    ['by a lower write rate', { loweredWritesPerSecond: 25 }],
  ] as const)('%s is replaced', async ([, change]) => {
    const result = await finish(
      make(22_500, (round) => (round === 3 ? change : { failovers: 1 })),
      () => BUSY,
    );
    expect(result).toMatchObject({ verdict: 'pass', repeated: [3], counts: { counted: 10, replaced: 1 } });
  });

  it('is replaced only up to a bound', async () => {
    expect(
      await finish(
        make(22_500, () => DISTURBED),
        () => DISTURBED,
      ),
    ).toMatchObject({
      verdict: 'inconclusive',
      counts: { replaced: 5 },
    });
  });

  it.for([
    ['failed', { ...DISTURBED, verdict: 'fail' }],
    ['had a second failover on an idle machine', { failovers: 2 }],
  ] as const)('stays if it %s', async ([, change]) => {
    expect(
      (
        await finish(
          make(22_500, (round) => (round === 3 ? change : { failovers: 1 })),
          () => BUSY,
        )
      ).repeated,
    ).toEqual([]);
  });
});

describe('a regression', () => {
  const baseline = make(22_500, () => false);

  it.for([
    ['of idle rounds fails at once', (round: number) => round < 3 && BUSY, 32_500, 'fail', 0],
    ['of busy rounds fails after six repeats', () => BUSY, 32_500, 'fail', 6],
    ['stays open after sound repeats if load does not explain it', () => BUSY, 22_500, 'inconclusive', 10],
  ] as const)('%s', async ([, mark, writeOutageMs, verdict, repeats]) => {
    const result = await finish(make(32_500, mark), () => ({ ...BUSY, writeOutageMs }), baseline);
    expect([result.verdict, result.repeated.length]).toEqual([verdict, repeats]);
  });

  it('of a few seconds passes when all repeats are sound', async () => {
    const result = await finish(
      make(26_500, () => BUSY),
      () => BUSY,
      baseline,
    );
    expect([result.verdict, result.repeated.length]).toEqual(['pass', 10]);
  });

  it('stays open if load disturbs every repeat', async () => {
    expect(
      (
        await finish(
          make(32_500, () => BUSY),
          () => DISTURBED,
          baseline,
        )
      ).verdict,
    ).toBe('inconclusive');
  });
});

it('has workers repeat a round with its seed, and keeps the repeats in a merge', async () => {
  const out = mkdtempSync(join(tmpdir(), 'workers-'));
  const checked = await checkCampaign('leader-kill', { out, json: false, runs: 3, seed: 42, matrix: ['ttl=20,30'] });
  for (const [index, cell] of checked.campaign.cells.entries())
    cell.rounds = [1, 2, 3].map((round) => roundByHand(round, 22_500, index === 1 && round === 3 ? MISS : {}));
  const store = await checked.openStore();
  for (const round of [1, 2, 3]) store.roundDirectory(1, '', round);
  const files = await packRun(mkdtempSync(join(tmpdir(), 'run-')));
  const taken: [number, number][] = [];
  const collect: Collect = async (spread) => {
    for (const { campaign, take } of spread)
      for (const { cell, round } of alternateRounds(campaign)) {
        const plan = planRound(campaign, round);
        taken.push([cell, plan.seed]);
        await take({ campaign: '', cell, worker: 'w', files, round: roundByHand(round, 40_000, { ...MISS, ...plan }) });
      }
  };
  const reporter = { repeatsBegin: () => undefined, repeatEnds: () => undefined };
  const options = {
    ...checked,
    store,
    argument: '',
    signal: new AbortController().signal,
    compare: () => null,
    reporter,
  };
  const { result } = await spreadCampaign(options as unknown as CampaignOptions, collect);
  expect([result.verdict, taken]).toEqual([
    'fail',
    [
      [1, 44],
      [1, 44],
    ],
  ]);

  const merged = await mergeCampaigns([store.path, store.path], join(out, 'merged'));
  const repeats = merged.campaign.cells[1]?.rounds[2]?.confirmations?.map(({ directory }) => directory) ?? [];
  expect(repeats).toEqual(['rounds/2-ttl=30/03-repeat-1', 'rounds/2-ttl=30/03-repeat-2']);
  expect(repeats.every((directory) => existsSync(merged.store.file(directory)))).toBe(true);
});

describe('the verdict agrees with the exit code', () => {
  it.for([
    [new EnvironmentError('no engine', { code: 'ENGINE' }), 'error'],
    [new InterruptedError('SIGINT'), 'inconclusive'],
  ] as const)('after %s', async ([error, verdict]) => {
    const fail = () => {
      throw error;
    };
    expect(
      (
        await finish(
          make(32_500, () => BUSY),
          fail,
          make(22_500, () => false),
        )
      ).verdict,
    ).toBe(verdict);
  });

  it('if the baseline was not saved, in the summary and in JUnit', async () => {
    const out = mkdtempSync(join(tmpdir(), 'verdict-'));
    const { campaign, openStore } = await checkCampaign('leader-kill', { out, json: false, runs: 4 });
    const unmeasured = { ...BUSY, leftOut: 'the machine was busy' };
    campaign.cells[0]?.rounds.push(
      ...roundsAround(22_500, 4).map((one) => ({ ...one, ...(one.round > 1 && unmeasured) })),
    );
    const store = await openStore();
    await store.write(analyse({ ...campaign, state: 'complete' }));
    const [saveBaseline, junit] = [join(out, 'baseline.json'), join(out, 'ci', 'junit.xml')];
    const { exitCode, stdout } = await campaignCommand([], {
      out,
      json: false,
      resume: store.path,
      saveBaseline,
      junit,
    });
    expect(exitCode).toBe(2);
    expect(stdout).toMatch(/^\s*INCONCLUSIVE.*was\s+not\s+(written|saved)/s);
    expect(readFileSync(junit, 'utf8')).toMatch(/tests="5" failures="0" errors="0" skipped="1".*name="round 4"/s);
  });
});
