import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../history/events.js';
import { judge } from '../judge/judge.js';
import { AT, leaderKill, scenario } from '../judge/testing/cases.js';
import { withClient } from '../judge/testing/red-clients.js';
import { renderHtml, renderMarkdown } from './run-document.js';
import { renderBriefSummary, renderSummary } from './summary.js';

const SCREEN = { width: 80, color: false, runDir: 'reports/a', reproduce: 'patroni-chaos run a' };
const FORMS = [renderHtml, renderMarkdown, renderSummary, renderBriefSummary];

describe('a missed limit of 15 s in a run that lost a write too', () => {
  const events = leaderKill({ lost: 1 }).events();
  const result = judge(scenario({}, { writeOutage: '< 15s', lostWrites: 0 }), events);

  it('is in the headline of run.json', () => {
    expect(result.limitsMs).toEqual({ writeOutage: 15_000 });
    expect(result.headline).toMatch(/lost\..* 21\.1 s\..* 15 s\.$/);
  });

  it.each(FORMS)('has its cause below the headline, and stands beside its measurement: %o', (render) => {
    const text = render(result, events, SCREEN).replace(/\s+/g, ' ');
    expect(text).toMatch(/down for 21\.1 s.*?limit is 15 s.*?write outage.*?over the limit.*?lost writes.*?Fix/);
  });

  it('is in the charts', () => {
    const page = renderHtml(result, events);
    expect(page).toContain('<line class="limit"');
    expect(page).toContain('<line class="mark limit"');
    expect(renderSummary(result, events, SCREEN)).toContain('15 s limit at');
  });
});

it.each(FORMS)('a run that ended before its fault gives its cause once, and lists no check: %o', (render) => {
  const t = AT.killed - 1000;
  const why = { reason: 'inconclusive', code: 'MACHINE_BUSY', message: 'only 12 of 100 writes/s were made' } as const;
  const before = leaderKill()
    .events()
    .filter((event) => event.t < t);
  const events: HistoryEvent[] = [...before, { kind: 'aborted', id: 1e6, t, unc: 0, src: 'runner', ...why }];
  const result = judge(scenario(), events);
  const [firstScreen = ''] = render(result, events, SCREEN).split('What happened');
  expect(result.checks.filter(({ verdict }) => verdict === 'inconclusive').length).toBeGreaterThan(3);
  expect(firstScreen.match(/12 of 100/g)).toHaveLength(1);
  expect(firstScreen).not.toContain('write-outage');
});

it("a client's chart covers the time after its outage, and marks its lost writes", () => {
  const events = withClient({ lost: 2 }).events();
  const page = renderHtml(judge(scenario(), events), events);
  const last = events.findLast(({ kind }) => kind === 'client-write');
  const fault = events.find((event) => event.kind === 'fault' && event.stage === 'effective');
  expect(page).toMatch(
    new RegExp(`<title>shop: up, [^<]* – ${(((last?.t ?? 0) - (fault?.t ?? 0)) / 1000).toFixed(3)} s`),
  );
  expect(page).toContain('<title>shop: lost writes');
});
