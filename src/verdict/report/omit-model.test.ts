import { expect, it } from 'vitest';
import { judge } from '../judge/judge.js';
import { scenario } from '../judge/testing/cases.js';
import { askWorstCase, timeOutage } from '../judge/testing/timed-outage.js';
import { duration, range } from './format.js';
import { renderHtml, renderMarkdown } from './run-document.js';
import { renderSummary } from './summary.js';
import { findLoadWorstCase } from '../explain/load-outages.js';

const events = timeOutage().events();
const screen = { width: 100, color: false, runDir: 'run', reproduce: 'again' };

function draw(asked: ReturnType<typeof scenario>) {
  const result = judge(asked, events);
  const texts = [renderHtml(result, events), renderMarkdown(result, events), renderSummary(result, events, screen)];
  return { result, texts: texts.map((text) => text.replace(/<style>.*?<\/style>/s, '')) };
}

it('a run with a limit shows its worst case, and no range from the model', () => {
  const { result, texts } = draw(askWorstCase(45_000));
  expect(result.timings.writeOutagePredicted.maxMs).toBeGreaterThan(findLoadWorstCase(result)?.outageMs ?? Infinity);
  for (const text of texts) {
    expect(text).toMatch(/38\.8\ss/);
    expect(text).not.toContain(duration(result.timings.writeOutagePredicted.maxMs).split(' ')[0]);
    expect(text).not.toMatch(/predict/i);
  }
});

it('`writeOutage: predicted` keeps the ranges', () => {
  const steps = [{ fault: 'kill', target: 'leader', hold: 'until-failover' }, { heal: 'all' }];
  const { result, texts } = draw(scenario({ steps }, { writeOutage: 'predicted' }));
  const { predictedMinMs, predictedMaxMs } = result.timings.phases.detection ?? {};
  for (const text of texts) expect(text.replaceAll(/\s/g, ' ')).toContain(range(predictedMinMs, predictedMaxMs));
});
