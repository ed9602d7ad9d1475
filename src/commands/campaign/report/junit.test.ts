import { expect, it } from 'vitest';
import { analyse } from '../analyse.js';
import { compareWithBaseline } from '../baseline.js';
import { DEFAULT_MAX_REGRESSION } from '../regression.js';
import { campaignByHand, cellByHand, roundByHand, roundsAround } from '../testing/example.js';
import { renderCampaignJUnit } from './junit.js';

/** The time and the properties of each test case, by its name. */
function readCases(xml: string): Record<string, Record<string, string>> {
  const cases = xml.split('<testcase ').slice(1);
  return Object.fromEntries(
    cases.map((text) => {
      const [, name = '', time = ''] = /^name="(.*?)".*? time="(.*?)"/.exec(text) ?? [];
      const properties = [...text.matchAll(/<property name="(.*?)" value="(.*?)"/g)];
      return [name, { time, ...Object.fromEntries(properties.map(([, key = '', value = '']) => [key, value])) }];
    }),
  );
}

it('gives each round its own time and outage, and the times add up to that of the suite', () => {
  const rounds = [
    roundByHand(1, 21_400, { durationMs: 41_000 }),
    roundByHand(2, 23_900, { durationMs: 47_000, replaced: [roundByHand(2, 50_000, { durationMs: 70_000 })] }),
    roundByHand(3, 34_000, { durationMs: 60_000, verdict: 'fail', outageEnd: 'endless' }),
  ];
  const xml = renderCampaignJUnit([analyse(campaignByHand([cellByHand(rounds)]))]);
  expect(xml).toMatch(/<testsuite .* time="218\.000"/);
  const cases = readCases(xml);
  expect(cases).toMatchObject({
    campaign: { time: '0.000' },
    'round 1': { time: '41.000', 'write-outages': '21.4 s', 'write-outage-ms': '21400' },
    'round 2': { time: '117.000', 'write-outage-ms': '23900' },
    'round 3': { time: '60.000', 'write-outages': 'at least 34.0 s', 'write-outage-at-least-ms': '34000' },
  });
  expect(cases['round 3']).not.toHaveProperty('write-outage-ms');
});

it('gives both medians of a comparison with a baseline', () => {
  const make = (ms: number) => campaignByHand([cellByHand(roundsAround(ms, 10, { spreadMs: 0 }))]);
  const now = make(31_000);
  const result = analyse(now, compareWithBaseline(now, make(22_000), 'baseline.json', DEFAULT_MAX_REGRESSION));
  const xml = renderCampaignJUnit([result]);
  expect(readCases(xml)['baseline']).toMatchObject({ 'baseline-median-ms': '22000', 'median-ms': '31000' });
  expect(xml).toContain('median 22.0 s in the baseline and 31.0 s now');
});
