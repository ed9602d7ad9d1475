import { describe, expect, it } from 'vitest';
import { formatDuration } from '../../core/units.js';
import { judge } from '../judge/judge.js';
import { leaderKill, scenario } from '../judge/testing/cases.js';
import type { HistoryBuilder } from '../judge/testing/history.js';
import { SECOND, TWO_FAILOVERS, twoFailovers } from '../judge/testing/two-failovers.js';
import type { RunResult } from '../explain/run-result.js';
import { renderHtml, renderMarkdown } from './run-document.js';
import { renderJson } from './json.js';
import { renderJUnit } from './junit.js';
import { MOST_SHOWN } from './shape/failovers.js';
import { marksOf } from './shape/window.js';
import { renderSummary } from './summary.js';

const FIRST_TITLE = '1. patroni2 took over from patroni1, timeline 1 → 2';
const SECOND_TITLE = '2. patroni3 took over from patroni2, timeline 2 → 3';

function reportsOf(builder: HistoryBuilder, of = TWO_FAILOVERS) {
  const events = builder.events();
  const result = judge(of, events);
  return { result, ...rendered(result, events) };
}

function rendered(result: RunResult, events: ReturnType<HistoryBuilder['events']>) {
  return {
    html: renderHtml(result, events, { reproduce: '' }).replaceAll('\u00a0', ' '),
    markdown: renderMarkdown(result, events),
    terminal: renderSummary(result, events, { width: 100, color: false, runDir: 'x', reproduce: 'y' }),
    junit: renderJUnit([result]),
    json: renderJson(result),
  };
}

const count = (text: string, part: string) => text.split(part).length - 1;

describe('a run of two failovers', () => {
  const { result, html, markdown, terminal, junit, json } = reportsOf(twoFailovers());

  it('has timings for each, headed by the new leader and the old one', () => {
    expect(count(html, '<div class="waterfall">')).toBe(2);
    for (const title of [FIRST_TITLE, SECOND_TITLE]) {
      // Above the waterfall and above the milestones.
      expect(count(html, `<h3>${title}</h3>`)).toBe(2);
      expect(count(markdown, `#### ${title}\n\n| phase |`)).toBe(1);
      expect(terminal).toContain(`${title}\n    phase `);
    }
    expect(count(terminal, '    wait for the leader key ')).toBe(2);
  });

  it('has one clock, which begins at the first fault', () => {
    const [firstMs = NaN, secondMs = NaN] = result.faults.map(({ effectiveAtMs }) => effectiveAtMs ?? NaN);
    expect(new Set(html.match(/seconds (?:after|since) [\w ]+/g))).toEqual(new Set(['seconds after the first fault']));
    expect(html).toContain(`patroni2 at ${formatDuration(secondMs - firstMs)}.`);
    expect(html.match(/(?<=in force at )[\d.]+/g)).toEqual(['0.000', ((secondMs - firstMs) / 1000).toFixed(3)]);
    // The second chart's labels lie after the second fault, and each place gives the promotion the same time.
    const [, , chart = ''] = html.split('<div class="waterfall">');
    const ticks = chart.split('<p class="legend">')[0]?.match(/(?<=>)\d+(?= s<\/text>)/g) ?? [];
    expect(Number(ticks[0]) * 1000).toBeGreaterThanOrEqual(secondMs - firstMs - 1000);
    const promotedMs = result.failovers[1]?.milestones.T6?.atMs ?? NaN;
    expect(count(html, `${((promotedMs - firstMs) / 1000).toFixed(3)} s`)).toBeGreaterThanOrEqual(4);
    expect(html).not.toMatch(new RegExp(`T6[^<]* ${(promotedMs / 1000).toFixed(3)} s`));
  });

  it('has a row for reads that were down, also where they have missed no limit', () => {
    const failed: RunResult = { ...result, verdict: 'fail', timings: { ...result.timings, readOutageMs: 18_000 } };
    expect(renderMarkdown(failed, []).split('<details')[0]).toMatch(/reads.*down for 18\.0 s/);
  });

  it('tells of its outages alike everywhere', () => {
    const phrase = '21.1 s; 2 outages, 42.1 s in all';
    for (const text of [html, markdown, terminal, junit])
      expect(text.replace(/\s+/g, ' ')).toMatch(/Writes were down for 21\.1 s\..*2 outages, 42\.1 s in all/);
    expect(JSON.parse(json)).toMatchObject({ headline: 'Writes were down for 21.1 s.' });
    expect(junit).toContain(`<property name="write-outages" value="${phrase}"/>`);
    expect(terminal).toMatch(/✓ write-outage\s+expected any\s+measured 21\.1 s \(.*\); 2 outages, 42\.1 s in\s+all/);
    expect(JSON.parse(json)).toMatchObject({ timings: { writeOutages: { count: 2 } } });
  });

  it('names all leaders, marks the end of each outage and shows the evidence of both', () => {
    expect(terminal).toContain('patroni1 → patroni2 → patroni3');
    const back = marksOf(result).filter(({ label }) => label === 'writes back');
    expect(back.map(({ atMs }) => atMs)).toEqual([31_100, SECOND.firstAck]);
    const taken = result.failovers[1]?.milestones.T4?.event ?? 0;
    expect(html).toContain(`id="e${taken}"`);
  });
});

describe('a run of one failover', () => {
  it('has timings without a title', () => {
    const { html, markdown, terminal } = reportsOf(leaderKill(), scenario());
    expect(count(html, '<div class="waterfall">')).toBe(1);
    for (const text of [html, markdown, terminal]) expect(text).not.toContain('took over from');
  });
});

describe('writes that were still down when the load ended', () => {
  const builder = twoFailovers((spoilt) =>
    spoilt
      .without(({ kind, t }) => kind === 'write' && t >= SECOND.firstAck)
      .fails({ from: SECOND.firstAck, to: 66_000 }),
  );
  const { result, html, terminal } = reportsOf(builder);

  it('are told so by the headline, and marked so, not as back', () => {
    const phrase = 'Writes had not come back when the run ended, and were down for at least 33.0 s.';
    expect(result.headline).toContain(phrase);
    const marks = marksOf(result).filter(({ label }) => label.startsWith('writes'));
    expect(marks.map(({ label, atMs }) => [label, atMs])).toEqual([
      ['writes back', 31_100],
      ['writes still down', 65_988],
    ]);
    for (const text of [html, terminal]) expect(text).toContain('writes still down');
  });
  it('are not, where the last outage ended', () => {
    const all = Object.values(reportsOf(twoFailovers())).map((text) => JSON.stringify(text));
    for (const text of all) expect(text).not.toContain('still down');
  });
});

it('a page does not grow with the number of failovers', () => {
  const events = twoFailovers().events();
  const result = judge(TWO_FAILOVERS, events);
  const [first] = result.failovers;
  const failovers = first ? Array.from({ length: 40 }, () => first) : [];
  const { html, markdown } = rendered({ ...result, failovers }, events);
  expect(count(html, '<div class="waterfall">')).toBe(MOST_SHOWN);
  for (const text of [html, markdown]) expect(text).toContain('28 more in run.json.');
});
