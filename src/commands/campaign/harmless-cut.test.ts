import { expect, it } from 'vitest';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { analyse } from './analyse.js';
import { compareWithBaseline } from './baseline.js';
import { DEFAULT_MAX_REGRESSION } from './regression.js';
import { campaignPage } from './report/page.js';
import { drawSeriesPage, summarizeSeries } from './report/series-page.js';
import { campaignByHand, cellByHand, roundsAround } from './testing/example.js';

const cuts = (ms: number) =>
  roundsAround(ms, 6, { spreadMs: 100, seed: ms }).map((round) => ({
    ...round,
    harmlessCut: { longestMs: round.writeOutageMs, demotedByMs: ms + 1000, predictedMs: 10_000 },
    writeOutageMs: 15_000,
  }));
const compare = (scenario: string, now: ReturnType<typeof roundsAround>, proposed: typeof now) =>
  analyse(
    campaignByHand([cellByHand(now, 'ttl=30', { ttl: 30 }), cellByHand(proposed, 'ttl=20', { ttl: 20 })], {
      scenario,
      matrix: { ttl: ['30', '20'] },
    }),
  );

it('compares configurations by the longest harmless cut, not by the outages that the cuts caused', () => {
  const result = compare('leader-short-cuts', cuts(8000), cuts(3000));
  expect(result.effects).toMatchObject([{ measure: 'harmlessCut', isDifferent: true }]);
  expect(result.headline).toBe('The longest harmless cut was 3.00 s with ttl 20, instead of 7.97 s with ttl 30.');
  expect(toMarkdown(campaignPage(result))).toMatch(/ttl=30\W+[78]\.\d+ s.*ttl=20\W+[23]\.\d+ s/s);
  // Real cuts have refuted the prediction.
  expect(result.analysis[0]?.distributions.find(({ measure }) => measure === 'harmlessCut')?.predicted).toBeNull();
});

it('puts it beside the outage on the page of several failures', () => {
  const campaigns = [
    compare('leader-kill', roundsAround(33_000, 6), roundsAround(23_000, 6)),
    compare('leader-short-cuts', cuts(8000), cuts(3000)),
  ].map((one) => ({ ...one, directory: one.scenario }));
  const { headline, details } = summarizeSeries(campaigns);
  expect(headline).toMatch(
    /writes were down for 23\.1 s instead of 33\.1 s in leader-kill; the longest harmless cut was 3\.00 s instead of 7\.97 s/,
  );
  const page = drawSeriesPage({
    kind: 'campaigns',
    schemaVersion: 1,
    harnessVersion: '',
    verdict: 'pass',
    headline,
    details,
    campaigns,
  });
  expect(toMarkdown(page)).toMatch(/cuts, ttl=30\W+[78]\.\d+ s.*cuts, ttl=20\W+[23]\.\d+ s.*longest harmless cut/s);
});

it.for([
  [3000, 'regression'],
  [8050, 'none'],
  [12_000, 'none'],
] as const)('holds a harmless cut of %i ms against a baseline of 8 s: %s', ([ms, outcome]) => {
  const [now, before] = [campaignByHand([cellByHand(cuts(ms))]), campaignByHand([cellByHand(cuts(8000))])];
  expect(compareWithBaseline(now, before, 'baseline.json', DEFAULT_MAX_REGRESSION).outcome).toBe(outcome);
});
