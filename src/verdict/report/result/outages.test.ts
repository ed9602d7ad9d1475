import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { listWorstCaseTerms } from '../../explain/load-outages.js';
import { judge } from '../../judge/judge.js';
import { askWorstCase, timeOutage, type Timing } from '../../judge/testing/timed-outage.js';
import { tellWriteOutage } from './outages.js';

function tell(timing: Timing, set?: string[]) {
  const settingLines = { ttl: ['db1.yml:10', 'db2.yml:10'], synchronous_mode_strict: ['db1.yml:24'] };
  const more = { userOptions: { rtoMs: 60_000, set }, filesSay: { warnings: [], doubts: [], settingLines } };
  return tellWriteOutage(judge(askWorstCase(60_000, timing, more), timeOutage(timing).events()))?.rest;
}

const STRICT = { config: { patroni: { synchronousMode: true, synchronousModeStrict: true } } };

it('shows the sum of a worst case, with the setting and the line behind each term', () => {
  const { text, terms = [] } = tell(STRICT) ?? {};
  expect(text).toMatch(/^34\.3 s.* 48\.0 s/);
  expect(terms.map((term) => /^\+ (\S+) s .*\((.*)\)$/.exec(term)?.slice(1))).toEqual([
    ['11.2', 'synchronous_mode_strict, db1.yml:24'],
    ['2.5', 'ttl, db1.yml:10'],
  ]);
});

it('names --set where that has overruled the line', () => {
  expect(tell({}, ['ttl=30']).terms[0]).toContain('--set ttl=30');
});

it('shows no sum for a second or less', () => {
  expect(tell({ keyGone: 29_600, admitted: 37_800 }).terms).toEqual([]);
  expect(tell({ keyGone: 29_400, admitted: 37_600 }).terms).toHaveLength(1);
});

it('prints figures that add up, whatever their rounding', async () => {
  const ms = fc.integer({ min: 1, max: 20_000 });
  await fc.assert(
    fc.property(ms, fc.array(ms, { maxLength: 3 }), (measuredMs, others) => {
      const unused = [1001, ...others].map((one) => ({ of: 'a timer', ms: one }));
      const worstMs = unused.reduce((sum, one) => sum + one.ms, measuredMs);
      const tenths = listWorstCaseTerms(worstMs, unused).map((term) => Math.round(10 * parseFloat(term.slice(2))));
      expect(tenths.reduce((sum, one) => sum + one, Math.round(measuredMs / 100))).toBe(Math.round(worstMs / 100));
    }),
    { seed: 1 },
  );
});
