import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { colorsFor, columns } from '../../../verdict/report/terminal/text.js';
import { analyse } from '../analyse.js';
import type { Round } from '../campaign.js';
import { campaignByHand, cellByHand, roundByHand } from '../testing/example.js';
import { shapeChart, type Chart } from './bars.js';
import { drawChartLines } from './chart-lines.js';
import { listEntries } from './entries.js';

function shape(...sides: Round[][]): Chart {
  const cells = sides.map((rounds, index) => cellByHand(rounds, sides.length > 1 ? `stack=${index}.yml` : ''));
  const chart = shapeChart(listEntries([analyse(campaignByHand(cells))]));
  if (!chart) throw new Error('no round counts');
  return chart;
}
const draw = (chart: Chart, width = 80) => drawChartLines(chart, width, colorsFor(false));
const makeRounds = (outagesMs: number[], changes: Partial<Round> = {}) =>
  outagesMs.map((ms, index) => roundByHand(index + 1, ms, changes));

it('stacks the phases to the median, and fits the terminal', async () => {
  const outages = fc.array(fc.integer({ min: 1, max: 400_000 }), { minLength: 1, maxLength: 9 });
  const property = fc.property(fc.array(outages, { minLength: 1, maxLength: 3 }), fc.nat(120), (sides, more) => {
    const chart = shape(...sides.map((one) => makeRounds(one)));
    for (const { parts, distribution } of chart.bars)
      expect(parts.reduce((sum, { ms }) => sum + ms, 0)).toBeCloseTo(distribution?.p50Ms ?? NaN);
    for (const line of draw(chart, 40 + more)) expect(columns(line), line).toBeLessThanOrEqual(40 + more);
  });
  await fc.assert(property, { seed: 1, examples: [[[[368_933, 0]], 0]] });
});

it('puts all bars on one axis from zero, with the limit and the spread', () => {
  const limited = { outageLimitMs: 30_000 };
  const chart = shape(makeRounds([27_000, 32_000, 37_000], limited), makeRounds([15_000, 16_000, 17_000], limited));
  expect(draw(chart).join('\n')).toMatchInlineSnapshot(`
    "         0 s          10 s          20 s          30 s
      0.yml  ████████████████████████████████████████▒┃▒░░          32.0 s
                                                  •───┃──•──────•   27.0 s to 37.0 s
      1.yml  ██████████████████▒▒▒░                   ┃             16.0 s
                                 •─••                 ┃             15.0 s to 17.0 s
      █ wait for the leader key  ▒ election  ░ wait for the proxy or VIP  • a round
      ┃ limit 30 s"
  `);
});

it('draws no empty axis if writes were never down', () => {
  expect(shapeChart(listEntries([analyse(campaignByHand([cellByHand(makeRounds([0, 0]))]))]))).toBeUndefined();
});

it('draws no phases for an outage that our heal ended, and says "at least"', () => {
  const chart = shape(makeRounds([34_000, 35_000], { outageEnd: 'endless' }));
  expect(chart.parts).toEqual(['open']);
  expect(draw(chart).join('\n')).toMatch(/at least 34\.5 s.*did not end by itself/s);
});
