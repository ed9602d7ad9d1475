import { expect, it } from 'vitest';
import { findLoadWorstCase } from '../explain/load-outages.js';
import { judge } from '../judge/judge.js';
import { askWorstCase, timeOutage } from '../judge/testing/timed-outage.js';
import { toHtml } from './document/html.js';
import { duration } from './format.js';
import { renderHtml } from './run-document.js';
import { indexPage } from './run-index/page.js';

const events = timeOutage({}).events();
const loose = judge(askWorstCase(600_000), events);
const [measuredMs, worstMs] = [loose.timings.writeOutageMs ?? 0, findLoadWorstCase(loose)?.outageMs ?? 0];
/** Only its worst case misses the limit. */
const result = { ...judge(askWorstCase(Math.round((measuredMs + worstMs) / 2)), events), scope: 'billing' };
const worst = `at worst ${duration(worstMs)}`;
const findPart = (html: string, pattern: RegExp): string => pattern.exec(html)?.[0].replaceAll('\u00a0', ' ') ?? '';

it("draws the worst case that was judged in a run's chart", () => {
  expect(result.verdict).toBe('fail');
  const chart = findPart(renderHtml(result, events), /<section id="anatomy">.*?<\/section>/s);
  expect(chart).toContain('<rect class="measured worst longer"');
  expect(chart).toContain(worst);
});

it.for([
  ['heading', /<h1>.*<\/h1>/],
  ['card', /<div class="card fail"><span>longest write outage.*/],
  ['table', /<section id="runs-1">.*?<\/section>/s],
] as const)('has it beside the measurement in the %s of an index', ([, pattern]) => {
  const part = findPart(toHtml(indexPage([{ path: 'run', hasReport: true, result }])), pattern);
  expect(part).toContain(worst);
  expect(part).toContain(duration(measuredMs));
});

it('names the cluster on both pages', () => {
  const pages = [renderHtml(result, events), toHtml(indexPage([{ path: 'run', hasReport: true, result }]))];
  for (const html of pages) expect(findPart(html, /<header>.*/)).toContain('billing');
});
