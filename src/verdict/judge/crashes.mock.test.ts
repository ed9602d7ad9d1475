import { afterEach, expect, it, vi } from 'vitest';
import { listDoubts } from '../checks/doubts.js';
import { listLimits } from '../checks/limits/list-limits.js';
import { explainCause } from '../explain/explain-cause.js';
import { indexFacts } from '../measure/events/facts.js';
import { ledgerOf } from '../measure/writes/ledger.js';
import { renderJUnit } from '../report/junit.js';
import { renderHtml } from '../report/run-document.js';
import { renderBriefSummary } from '../report/summary.js';
import { judge } from './judge.js';
import { leaderKill, scenario } from './testing/cases.js';
import type { RunResult } from '../explain/run-result.js';
import type { HistoryEvent } from '../../history/events.js';

vi.mock('../checks/doubts.js', { spy: true });
vi.mock('../checks/limits/list-limits.js', { spy: true });
vi.mock('../explain/explain-cause.js', { spy: true });
vi.mock('../measure/events/facts.js', { spy: true });
vi.mock('../measure/writes/ledger.js', { spy: true });

afterEach(() => void vi.resetAllMocks());

function crash() {
  throw new TypeError('planted');
}

function show(result: RunResult, events: HistoryEvent[]) {
  const terminal = renderBriefSummary(result, events, { width: 200, color: false, runDir: 'reports' });
  return [terminal, renderHtml(result, events, {}), renderJUnit([result], [{}])];
}

it.each([
  ['events', () => vi.mocked(indexFacts).mockImplementationOnce(crash)],
  ['limits', () => vi.mocked(listLimits).mockImplementation(crash)],
  ['write-outage', () => vi.mocked(listDoubts).mockImplementation(crash)],
  ['lost-writes', () => vi.mocked(ledgerOf).mockImplementation(crash)],
  ['causes', () => vi.mocked(explainCause).mockImplementation(crash)],
])('a crash in %s turns a pass into an error, which every report names', (part, plant) => {
  const events = leaderKill().events();
  expect(judge(scenario(), events).verdict).toBe('pass');
  plant();
  const result = judge(scenario(), events);
  expect(result).toMatchObject({ verdict: 'error', crashes: [{ part, message: 'planted' }] });
  for (const text of show(result, events)) expect(text).toContain('planted');
});

it.each([
  ['its doubts', listDoubts],
  ['its explanation', explainCause],
])('a failure stands after a crash in %s', (_what, part) => {
  const events = leaderKill({ lost: 5 }).events();
  vi.mocked(part).mockImplementation(crash);
  const result = judge(scenario(), events);
  expect(result).toMatchObject({ verdict: 'fail', crashes: [{ message: 'planted' }] });
  for (const text of show(result, events)) expect(text).toMatch(/lost.*planted|planted.*lost/s);
});
