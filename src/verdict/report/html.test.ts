import { describe, expect, test } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import { renderHtml } from './run-document.js';
import { abortedRun, exampleRun, failingRun, type Example } from './testing/example.js';

const page = ({ result, events }: Example) =>
  renderHtml(result, events, { reproduce: 'patroni-chaos run "x" --seed 42' });

describe('html', () => {
  test('has every section, needs no network and no script', () => {
    const text = page(exampleRun());
    for (const id of [
      'anatomy',
      'timeline',
      'operations',
      'checks',
      'ledger',
      'split-brain',
      'milestones',
      'story',
      'settings',
      'evidence',
    ]) {
      expect(text).toContain(`<section id="${id}">`);
    }
    expect(text).not.toMatch(/<script|<link|<img|\ssrc=|url\(|https?:\/\//);
  });

  test('hostile log lines stay text', () => {
    const text = page(exampleRun());
    expect(text).toContain('&lt;script&gt;alert(&#39;x&#39;)&lt;/script&gt;');
  });

  test('evidence links lead to events that are on the page; others are plain', () => {
    const text = page(failingRun());
    const links = [...text.matchAll(/href="#(e\d+)"/g)].map((match) => match[1] ?? '');
    expect(links.length).toBeGreaterThan(10);
    for (const id of links) expect(text).toContain(`id="${id}"`);
    const { result, events } = exampleRun();
    const checks = result.checks.map((check) => ({ ...check, evidence: [999_999] }));
    expect(page({ result: { ...result, checks }, events })).toMatch(/<td[^>]*>#999999 </);
  });

  test('tags are balanced', () => {
    for (const run of [exampleRun(), failingRun(), abortedRun()]) {
      const open: string[] = [];
      for (const [, slash, name = '', rest = ''] of page(run).matchAll(/<(\/?)([a-z0-9]+)((?:"[^"]*"|[^<>"])*)>/g)) {
        if (['meta', 'br'].includes(name) || rest.endsWith('/')) continue;
        if (slash === '') open.push(name);
        else expect(open.pop()).toBe(name);
      }
      expect(open).toEqual([]);
    }
  });

  test('a check that is not a pass is opened down to its events, and the verdict leads there', () => {
    const text = page(failingRun());
    expect(text).toMatch(/href="#checks".*<\/header>.*✗ lost-writes.*?<a href="#check-lost-writes">evidence</s);
    expect(/<h3 id="check-lost-writes">(.*?)<\/table>/s.exec(text)?.[1]).toContain('href="#e612"');
    expect(page(exampleRun())).not.toContain('id="check-');
  });

  test('a hazard is told plainly, and only then', () => {
    const { result, events } = exampleRun();
    expect(page({ result, events })).not.toMatch(/Known hazard/);
    const text = page({ result: { ...result, hazard: 'A frozen leader goes on writing.' }, events });
    expect(text).toContain('A frozen leader goes on writing.');
  });

  test('has the shortest safe timers with their cost', () => {
    const { result, events } = exampleRun();
    const quickest = { changes: ['Set ttl: 20.'], cost: 'A stall demotes the leader.' };
    const text = page({ result: { ...result, timings: { ...result.timings, quickest } }, events });
    expect(text).toMatch(/The shortest safe timers.*Set ttl: 20\..*A stall demotes the leader\./s);
  });

  test('links to files only where they are', () => {
    const { result, events } = exampleRun();
    const beside = ['history.ndjson', 'logs/patroni2.log'];
    const text = renderHtml(result, events, { reproduce: '', beside });
    const links = new Set([...text.matchAll(/href="([^#"]+)"/g)].map((match) => match[1]));
    expect([...links].sort()).toEqual(beside);
    expect(page(exampleRun())).not.toMatch(/href="[^#]/);
  });

  test('each milestone stands above the line that it was read from', () => {
    const { result, events } = exampleRun();
    const text = page({ result, events });
    for (const name of ['T1', 'T3', 'T8'] as const) {
      const id = result.timings.milestones[name]?.event ?? 0;
      const [, after = ''] = text.split(`<td>${name} `);
      expect(after.slice(after.indexOf('class="proof"'))).toMatch(new RegExp(`^class="proof"[^]{0,300}#e${id}"`));
    }
  });

  test('an hour draws as small as a minute', () => {
    const { result, events } = exampleRun();
    const flapping: HistoryEvent[] = Array.from({ length: 20_000 }, (_, index) => ({
      kind: 'probe',
      id: 10_000 + index,
      t: 4000 + index * 2,
      unc: 0,
      src: 'probe',
      startMs: 4000 + index * 2,
      target: 'patroni3',
      stage: 'execute',
      outcome: 'ok',
      inRecovery: index % 2 === 0,
      timeline: 1,
    }));
    expect(page({ result, events: [...events, ...flapping] }).length).toBeLessThan(400_000);
  });
});
