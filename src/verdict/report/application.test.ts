import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import type { TestError } from '../../history/test-failed.js';
import { judge } from '../judge/judge.js';
import { leaderKill, scenario } from '../judge/testing/cases.js';
import { renderHtml, renderMarkdown } from './run-document.js';

const lostAnswers = [{ xid: 771, statement: 'COMMIT', tables: ['<i>orders'] }];
const asHtml: typeof renderMarkdown = (result, events) => renderHtml(result, events, { reproduce: 'run it again' });

describe.each([
  ['page', asHtml],
  ['Markdown', renderMarkdown],
])("the %s of an application's test", (_name, render) => {
  function renderTest(...errors: TestError[]): string {
    const events = leaderKill()
      .events()
      .map((event): HistoryEvent => (event.kind === 'fault' ? { ...event, lostAnswers } : event));
    if (errors.length > 0)
      events.push({ id: events.length + 1, kind: 'test-failed', t: 0, unc: 0, src: 'test', errors });
    return render(judge({ ...scenario(), testExpects: [] }, events), events);
  }

  it('has the assertion, what the fault hit, and then the cluster', () => {
    const text = renderTest({ message: 'charged twice' });
    expect(text).toMatch(/charged twice.*What the fault hit.*unique key.*orders.*The cluster meanwhile.*own writes/s);
    expect(text).not.toContain('<i>orders');
  });

  it('says whose outage the heading has', () => {
    expect(renderTest()).toMatch(/passed its checks\. The harness\S+ own writes were down/);
  });

  it('says that an error was uncaught', () => {
    expect(renderTest({ message: 'terminated', isUncaught: true })).toMatch(/FAIL.*Uncaught: terminated/s);
  });

  it("leaves out what is for the cluster's owner", () => {
    const text = renderTest();
    expect(text).toMatch(/The test reported no error.*The cluster meanwhile/s);
    expect(text).not.toMatch(/run it again|Known bugs|Where the time went|Other settings|unique key/);
  });
});

it("gives no id twice on a service's page, and prints no note twice", () => {
  const events = leaderKill().events();
  const result = judge({ ...scenario(), testExpects: [] }, events);
  const [route, note] = [{ hops: [], to: 'leader' as const }, 'The load was lowered.'];
  const hosts = [{ name: '192.0.2.21', programs: [{ program: 'etcd', id: 'dcs1' }] }];
  const understood = { hosts, writes: route, reads: route };
  const html = renderHtml({ ...result, understood, notes: [note], details: `${result.details} ${note}` }, events);
  const ids = html.match(/ id="[^"]+"/g) ?? [];
  expect(ids).toEqual([...new Set(ids)]);
  expect(html.split(note)).toHaveLength(2);
  expect(html).toMatch(/192\.0\.2\.21.*etcd \(etcd1\)/);
});
