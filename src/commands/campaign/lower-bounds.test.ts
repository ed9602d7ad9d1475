import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { toHtml } from '../../verdict/report/document/html.js';
import { renderHtml } from '../../verdict/report/run-document.js';
import { indexPage } from '../../verdict/report/run-index/page.js';
import { exampleRun } from '../../verdict/report/testing/example.js';
import { analyse } from './analyse.js';
import { compareWithBaseline } from './baseline.js';
import { STATISTICS, type Round } from './campaign.js';
import { DEFAULT_MAX_REGRESSION } from './regression.js';
import { formatRoundsCsv } from './report/csv.js';
import { renderCampaignJUnit } from './report/junit.js';
import { campaignPage } from './report/page.js';
import { renderCampaignSummary } from './report/terminal.js';
import { NO_END, roundOf } from './round.js';
import { planRound } from './schedule.js';
import { summarize } from './stats/summary.js';
import { campaignByHand, cellByHand, roundByHand, roundsAround } from './testing/example.js';

const heal = (round: Round): Round => ({ ...round, outageEnd: 'endless' });
const single = (rounds: Round[]) => campaignByHand([cellByHand(rounds)]);
const around = (ms: number, seed = 1) => roundsAround(ms, 10, { seed });

describe('a run whose outage did not end by itself', () => {
  const { result: sound, events } = exampleRun();
  const { fromMs = 0, toMs = 0 } = sound.timings.writeOutage ?? {};
  const figures = { floorMs: 0, measuredMs: toMs - fromMs, worstMs: toMs - fromMs, unused: [] };
  const record = { sender: sound.route?.name ?? '', kind: 'route', fromMs, toMs, ...figures, end: 'endless' } as const;
  const result = { ...sound, outages: [{ ...record, unused: [] }] };

  it('is marked in its round', () => {
    const rest = { stack: 1, directory: '', loopOffsetMs: 0, sinceLoopMs: 0 };
    expect(roundOf(planRound({ seed: 1 }, 1), result, rest).outageEnd).toBe('endless');
    expect(roundOf(planRound({ seed: 1 }, 1), sound, rest)).not.toHaveProperty('outageEnd');
  });

  it('has no length in its chart, or in the totals of an index', () => {
    const draw = (one: typeof sound) =>
      renderHtml(one, events) + toHtml(indexPage([{ path: 'a', hasReport: false, result: one }]));
    expect(draw(result).match(/<b>at least 20\.7\ss<\/b>/g)).toHaveLength(2);
    expect(draw(sound)).not.toContain('at least 20.7 s');
  });
});

describe('the statistics of such rounds', () => {
  it('are exact unless a longer outage would change them', async () => {
    const sample = fc.record({ value: fc.nat(50), more: fc.nat(50), isOpen: fc.boolean() });
    const property = fc.property(fc.array(sample, { minLength: 1 }), (all) => {
      const seen = summarize(all.map(({ value, isOpen }) => ({ value, isLowerBound: isOpen || undefined })));
      const truth = summarize(all.map(({ value, more, isOpen }) => ({ value: isOpen ? value + more : value })));
      const holds = (name: (typeof STATISTICS)[number]) =>
        seen?.lowerBounds?.includes(name) ? Number(truth?.[name]) >= seen[name] : truth?.[name] === seen?.[name];
      expect(STATISTICS.filter((name) => !holds(name))).toEqual([]);
    });
    await fc.assert(property, { seed: 1 });
  });

  it('count a round in which writes never came back', () => {
    const writeOutages = { count: 1, longestMs: 60_000, totalMs: 60_000 };
    const never = roundByHand(3, null, { verdict: 'fail', leftOut: NO_END, writeOutages });
    const { analysis } = analyse(single([roundByHand(1, 20_000), roundByHand(2, 22_000), never]));
    expect(analysis[0]?.distributions[0]).toMatchObject({ p50Ms: 22_000, maxMs: 60_000 });
    expect(analysis[0]?.distributions[0]?.lowerBounds).toEqual(['p95Ms', 'maxMs']);
  });

  it('say "at least" in every form', () => {
    const result = analyse(single([1, 2].map((round) => heal(roundByHand(round, 34_000, { verdict: 'fail' })))));
    const screen = renderCampaignSummary(result, { width: 300, color: false, directory: 'd' });
    for (const text of [screen, toHtml(campaignPage(result)), renderCampaignJUnit([result])]) {
      expect(text).toMatch(/at least 34\.0\ss/);
      expect(text).not.toMatch(/(?<!at least )34\.0\ss/);
    }
    expect(formatRoundsCsv([result])).toMatch(/,outage_end,write_outage_at_least_ms,hit\r\n.*,"endless",34000,\r\n/);
  });
});

describe('a comparison with such rounds', () => {
  const compare = (before: Round[], after: Round[]) =>
    analyse(
      campaignByHand([cellByHand(before, 'ttl=20'), cellByHand(after, 'ttl=30')], { matrix: { ttl: ['20', '30'] } }),
    );
  const judge = (before: Round[], after: Round[]) =>
    compareWithBaseline(single(after), single(before), 'b.json', DEFAULT_MAX_REGRESSION).outcome;

  it.each([34_000, 20_000])('never finds them as fast or faster, at %i ms', (ms) => {
    const [sound, open] = [around(34_000), around(ms, 2).map(heal)];
    expect(compare(sound, open)).toMatchObject({ verdict: 'inconclusive', effects: [{ isDifferent: null }] });
    expect(judge(sound, open)).toBe('inconclusive');
    expect(judge(sound, around(ms, 2))).toBe('none');
  });

  it('does not take a small increase for all of it', () => {
    expect(judge(around(34_000), around(35_500, 2).map(heal))).toBe('inconclusive');
  });

  it('holds a scenario that plans such an outage against its own baseline', () => {
    const before = around(30_000).map(heal);
    expect([30_000, 36_000].map((ms) => judge(before, around(ms, 2).map(heal)))).toEqual(['none', 'regression']);
    const failed = around(30_000, 2).map((round): Round => ({ ...heal(round), verdict: 'fail' }));
    expect(judge(before, failed)).toBe('inconclusive');
  });

  it('can show that they are slower, and nothing else', () => {
    const [sound, open] = [around(20_000), around(34_000, 2).map(heal)];
    expect(compare(sound, open).effects[0]?.sentence).toMatch(/down at least 1[34]\.\d s longer/);
    expect(judge(sound, open)).toBe('regression');
    expect(judge(open, around(60_000))).toBe('inconclusive');
  });
});
