import { cpSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { createCommandDirectory, createRunDirectory } from '../../run/output/directory.js';
import { findRuns } from '../../run/output/find-runs.js';
import { writeReports } from '../../run/output/reports.js';
import { leaderKill } from '../../verdict/judge/testing/cases.js';
import { judgeNamed as judge } from '../../verdict/judge/testing/judge-named.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { runIndex } from '../../verdict/report/run-index/run-index.js';
import { DEFAULT_OF_CHANGE } from '../campaign/regression.js';
import { describeChange } from './page.js';
import { formatChange, renderChangeJUnit } from './report.js';
import { judgeChange } from './result.js';
import { ChangeRuns } from './runs.js';
import { readChange, storeChange } from './store.js';
import { commit, dropSync, edit, editNodes, enterRepository, git, plan, put } from './testing/repository.js';
import { parseScenario } from '../../scenario/file/load.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { loadToRun } from '../../scenario/file/to-run.js';

const EVENTS = leaderKill({ config: { patroni: { synchronousMode: true } } }).events();
const STARTED_AT = '2026-01-01T12:00:00.000Z';

/** Judges the work tree. Each run has the same history, and that of the change `longerMs` more of timers. */
async function judgeEdits({ longerMs = 0, runCount = Infinity, scenarios = ['leader-kill'] } = {}) {
  rmSync('reports', { recursive: true, force: true });
  const planned = await plan('main', { rtoMs: 45_000, scenarios });
  const directory = createCommandDirectory('reports/changes', { startedAt: STARTED_AT, seed: 1 });
  const runs = new ChangeRuns(planned, DEFAULT_OF_CHANGE, directory);
  for (const job of runs.listJobs().slice(0, runCount)) {
    const judged = judge(job.scenario, EVENTS);
    const ms = job.scenario.sideOf?.isBase ? 0 : longerMs;
    const outages = judged.outages.map((own) => ({
      ...own,
      measuredMs: own.measuredMs + ms,
      worstMs: own.worstMs + ms,
      floorMs: own.floorMs + ms,
    }));
    const [result, place] = [
      { ...judged, outages },
      createRunDirectory(job.out, job.scenario.name, 1, new Date(STARTED_AT)),
    ];
    await writeReports(place, result, EVENTS);
    runs.add(job, { result, failure: null, directory: place.path });
  }
  const found = { ...planned.facts, ...runs.judge() };
  const change = { schemaVersion: 1, kind: 'change', startedAt: STARTED_AT, verdict: judgeChange(found), ...found };
  const shown = await storeChange(directory, change);
  return { shown, text: formatChange(shown, { width: 400, color: false }), jobs: runs.listJobs() };
}

const slow = (path = 'cluster/haproxy.cfg') => edit(path, /inter 1s fall 3 rise 2/g, 'inter 5s fall 3 rise 3');

function dropBoth() {
  dropSync();
  editNodes('mode: required', "mode: 'off'");
}

function accept() {
  dropSync();
  put('cluster/audit-answers.yaml', 'asynchronous: The `orders` can be replayed.\n');
}

function repair() {
  edit('cluster/db2.yml', 'scope: shop', 'scope: [shop');
  commit();
  edit('cluster/db2.yml', 'scope: [shop', 'scope: shop');
}

it('is worded as in the stored text', async () => {
  enterRepository();
  const cases: [string, () => void, Parameters<typeof judgeEdits>[0]?][] = [
    ['slower', slow, { longerMs: 6000 }],
    ['faster, with a new risk', () => editNodes('failsafe_mode: true', 'failsafe_mode: false'), { longerMs: -4000 }],
    ['two severe risks', dropBoth],
    ['an accepted risk', accept],
    [
      'a line that the test cluster leaves out',
      () => edit('cluster/db1.yml', '\ntags:', '\nlog:\n  level: DEBUG\ntags:'),
    ],
    ['a file whose lines are not compared', () => edit('cluster/on-start.sh', 'started', 'up')],
    ['interrupted', slow, { runCount: 1 }],
    ['a repaired base', repair],
  ];
  const texts = [];
  for (const [title, change, options] of cases) {
    git('reset', '--hard');
    git('clean', '--force');
    change();
    texts.push(`# ${title}\n\n${(await judgeEdits(options)).text}`);
  }
  await expect(texts.join('\n')).toMatchFileSnapshot('runs.txt');
}, 60_000);

it.each<[string, () => void, Parameters<typeof judgeEdits>[0], string, string]>([
  ['slower', slow, { longerMs: 6000 }, 'fail', 'failures="1" errors="0" skipped="0"'],
  ['a severe risk', dropSync, {}, 'fail', 'failures="1" errors="0" skipped="0"'],
  ['an accepted risk', accept, {}, 'pass', 'failures="0" errors="0" skipped="0"'],
  ['without the run of the base', slow, { runCount: 1 }, 'inconclusive', 'failures="0" errors="0" skipped="1"'],
  ['before its first run', slow, { runCount: 0 }, 'inconclusive', 'failures="0" errors="0" skipped="2"'],
])('%s: every form has the verdict of the change', async (_what, change, options, verdict, counts) => {
  enterRepository();
  change();
  const { shown, text } = await judgeEdits(options);
  const label = verdict.toUpperCase();
  expect(text).toMatch(new RegExp(`^${label} `));
  expect(readFileSync(shown.report, 'utf8')).toContain(`<title>${label} `);
  expect(toMarkdown(describeChange(shown, 'reports')).split('\n')[0]).toContain(label);
  expect(renderChangeJUnit(shown)).toContain(counts);
  expect((await readChange('reports/changes/latest')).verdict).toBe(verdict);
  expect(runIndex(await findRuns(['reports'], 'reports'))).toMatchObject({ verdict, rows: [] });
});

it('has one page with both figures and all changed lines, whose links lead both ways in a copy', async () => {
  enterRepository();
  slow();
  const parameters = Array.from({ length: 12 }, (_, index) => `shop.setting_${index}`);
  editNodes(
    'max_connections: 200',
    ['max_connections: 200', ...parameters.map((name) => `${name}: 1`)].join('\n        '),
  );
  const { shown, jobs } = await judgeEdits({ longerMs: 6000 });
  expect(jobs.map(({ seed }) => seed)).toEqual([jobs[0]?.seed, jobs[0]?.seed]);
  for (const text of [toMarkdown(describeChange(shown, 'reports')), renderChangeJUnit(shown)])
    expect(text).toMatch(/down for [\d.]+ s at worst, instead of [\d.]+ s on main/);
  mkdirSync('copy');
  cpSync('reports', 'copy/reports', { recursive: true, verbatimSymlinks: true });
  rmSync('reports', { recursive: true });
  const page = join('copy', shown.report);
  const listLinks = (file: string) =>
    [...readFileSync(file, 'utf8').matchAll(/href="([^"]*report\.html)"/g)].map(([, to]) => join(dirname(file), to));
  for (const name of [...parameters, 'inter 1s → 5s']) expect(readFileSync(page, 'utf8')).toContain(name);
  const sides = listLinks(page);
  expect(sides.filter((path) => existsSync(path))).toHaveLength(2);
  for (const side of sides) expect(listLinks(side)).toEqual([page]);
  expect(readFileSync(sides[0], 'utf8')).not.toContain('patroni-chaos-');
});

it('hands a worker the side of each run, which a later run of the stored scenario forgets', async () => {
  enterRepository();
  process.chdir('cluster');
  slow('haproxy.cfg');
  const runs = new ChangeRuns(await plan('main', { config: ['.'] }), DEFAULT_OF_CHANGE, 'reports/changes/1');
  const text = stringify(runs.listJobs()[1]?.scenario);
  const { scenario } = await parseScenario(text, 'scenario.yaml');
  expect([scenario.sideOf?.change, scenario.stack.file]).toEqual(['../../../changes/1', 'main:cluster']);
  put('stored.yaml', text);
  expect((await loadToRun('stored.yaml', {})).sideOf).toBeUndefined();
});

it("compares worst cases also in a user's scenario without a limit", async () => {
  enterRepository();
  edit('mine.yaml', 'fault: stop', 'fault: kill');
  const planned = await plan('main', { scenarios: ['mine.yaml'] });
  const [marked] = new ChangeRuns(planned, DEFAULT_OF_CHANGE, 'reports/changes/1').listJobs();
  const findOutage = ({ scenario }: { scenario: Scenario }) => judge(scenario, EVENTS).outages[0];
  const [alone, side] = [findOutage(planned.pairs[0].now), findOutage(marked)];
  expect(alone.worstMs).toBe(alone.measuredMs);
  expect(side.worstMs).toBeGreaterThan(side.measuredMs);
});
