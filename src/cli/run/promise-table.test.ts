import { expect, it } from 'vitest';
import { readStoredRun } from '../../../scenarios/tests/ordinary/stored.js';
import { parseScenario } from '../../scenario/file/load.js';
import { judge } from '../../verdict/judge/judge.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { frozenLeader, leaderKill, scenario } from '../../verdict/judge/testing/cases.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { indexPage } from '../../verdict/report/run-index/page.js';
import { formatPromiseTable } from './promise-table.js';

const ALL = { writeOutage: '< 30s', readOutage: '< 3s', readOnly: 'replicas', rejoin: { means: 'any' } };

function judgeAs(name: string, expected: object = {}, history = leaderKill(), tag = 'core'): RunResult {
  return { ...judge(scenario({}, { ...ALL, ...expected }), history.events()), scenario: name, tags: [tag] };
}

const formatTable = (results: RunResult[], screen: { width: number; color: boolean }) =>
  formatPromiseTable(
    results.map((result) => ({ result, isPrinted: false })),
    screen,
  );

const sound = judgeAs('a-sound');

it('has a cell for each promise, and marks only the one that is broken', () => {
  const results = [
    sound,
    judgeAs('b-slow', { writeOutage: '< 10s' }),
    judgeAs('c-no-read-port', { readOutage: 'any' }),
    judgeAs('d-other-means', { rejoin: { means: 'basebackup' } }),
    { ...sound, scenario: 'e-never-began', verdict: 'error' as const, cause: 'No engine.', checks: [] },
    judgeAs('a-frozen', { writeOutage: 'any' }, frozenLeader(), 'planted'),
  ];
  const lines = formatTable(results, { width: 80, color: false }).split('\n');
  expect(lines.slice(1, 8).join('\n')).toMatchInlineSnapshot(`
    "  fault           writes down  reads down  read-only  split-brain  old leader
      a-sound         ✓ 21.1 s     ✓ none      ✓ yes      ✓ none       ✓ pg_rewind
      b-slow          ✗ 21.1 s     ✓ none      ✓ yes      ✓ none       ✓ pg_rewind
      c-no-read-port  ✓ 21.1 s     · none      ✓ yes      ✓ none       ✓ pg_rewind
      d-other-means   ✓ 21.1 s     ✓ none      ✓ yes      ✓ none       ✗ pg_rewind
      e-never-began   –            –           –          –            –
      a-frozen *      · 17.1 s     ✓ none      ✗ no       ✗ 49 writes  ✓ pg_rewind"
  `);
  expect(lines.flatMap((line) => /^(?:FAIL|ERROR) +([\w-]+):/.exec(line)?.[1] ?? [])).toEqual([
    'b-slow',
    'd-other-means',
    'e-never-began',
  ]);
});

it('stays a table at 80 columns, with outages that lasted until the heal', async () => {
  const run = readStoredRun('two-synchronous/etcd-quorum-loss');
  const { scenario: asked } = await parseScenario(run.scenario, 'scenario.yaml', { hasRun: true });
  const healed = { ...judge(asked, run.events), tags: ['core'] };
  const results = [healed, judgeAs('leader-network-loss'), judgeAs('frozen', { writeOutage: 'any' }, frozenLeader())];
  const lines = formatTable(results, { width: 80, color: false }).split('\n');
  expect(lines[2]).toMatch(/^ {2}etcd-quorum-loss +✗ ≥ 53.2 s +. ≥ [\d.]+ s +✓ yes +✓ none +✓ leads again$/);
});

it('shows the worst case where a limit was compared with that', () => {
  const outages = sound.outages.map((record) => ({ ...record, worstMs: 25_000 }));
  expect(formatTable([{ ...sound, outages }], { width: 80, color: false })).toMatch(/a-sound +✓ 25.0 s /);
});

it('says that sessions hung, where the outage of new ones was within the limit', () => {
  const checks = [
    ...sound.checks.filter(({ name }) => name !== 'hung-sessions'),
    { name: 'hung-sessions', verdict: 'fail' },
  ];
  expect(formatTable([{ ...sound, checks }], { width: 80, color: false })).toMatch(/a-sound +✗ hung /);
});

it('is on the page of several core faults, and not of one', () => {
  const hasTable = (...results: RunResult[]) =>
    toHtml(indexPage(results.map((result) => ({ path: result.scenario, hasReport: true, result })))).includes(
      'id="promises"',
    );
  expect([hasTable(sound, { ...sound, scenario: 'other' }), hasTable(sound)]).toEqual([true, false]);
});
