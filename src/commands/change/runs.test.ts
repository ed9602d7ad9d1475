import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import { prepareJob } from '../../run/jobs/prepare.js';
import { judgeNamed as judge } from '../../verdict/judge/testing/judge-named.js';
import { leaderKill } from '../../verdict/judge/testing/cases.js';
import { resolveChoices } from '../request/choices.js';
import { findBase } from './base.js';
import { DEFAULT_OF_CHANGE } from './compare.js';
import { listEditedFiles } from './edits.js';
import { formatChange, renderChangeJUnit, renderChangeMarkdown } from './report.js';
import { ChangeRuns } from './runs.js';

type Edit = [side: 'base' | 'cluster', file: RegExp, from: string, to: string];

const FILES = ['db1.yml', 'db2.yml', 'db3.yml', 'haproxy.cfg', 'haproxy.service'];
const EVENTS = leaderKill({ config: { patroni: { synchronousMode: true } } }).events();

/** Judges an edit of the sample. Each run has the same history, and that of the change `longerMs` more of timers. */
async function judgeEdit([side, wanted, from, to]: Edit, longerMs = 0) {
  const top = mkdtempSync(join(tmpdir(), 'change-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  for (const name of ['base', 'cluster'])
    cpSync(join(packageRoot(), 'compose/examples/audit'), join(top, name), { recursive: true });
  for (const path of FILES.filter((name) => wanted.test(name)).map((name) => join(top, side, name)))
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll(from, to));
  const options = { config: [join(top, 'cluster')], rtoMs: 45_000 };
  const choices = { ...(await resolveChoices(options)), out: 'reports' };
  const job = await prepareJob('leader-kill', choices);
  const base = { ...(await findBase(join(top, 'base'), options.config)), name: 'main' };
  const runs = await ChangeRuns.prepare(
    base,
    { choices, jobs: [job] },
    options,
    listEditedFiles(base, options.config, []),
  );
  for (const one of runs.listJobs()) {
    const result = judge(one.scenario, EVENTS);
    const ms = one === job ? longerMs : 0;
    const outages = result.outages.map((own) => ({ ...own, worstMs: own.worstMs + ms, floorMs: own.floorMs + ms }));
    runs.add(one, { result: { ...result, outages }, failure: null, directory: one.out });
  }
  const { failures, counted, unrun } = runs.judge(DEFAULT_OF_CHANGE);
  const change = {
    ...runs.delta,
    verdict: failures[0]?.verdict,
    against: 'main',
    whyNoBase: runs.whyNoBase,
    failures,
    unrun,
  };
  const shown = {
    change,
    runs: counted.map(({ result }) => ({ result, context: { report: 'report.html' } })),
    formatCommand: (scenario: string) => `patroni-chaos run ${scenario} --against main`,
  };
  const text = formatChange(shown, { width: 400, color: false })
    .replaceAll(`${relative('.', top)}/`, '')
    .replaceAll(`${top}/`, '');
  return { shown, text, seeds: runs.listJobs().map(({ seed }) => seed) };
}

const SLOWER: Edit = ['cluster', /cfg/, 'inter 1s fall 3 rise 2', 'inter 5s fall 3 rise 3'];

it('is worded as in the stored text', async () => {
  const cases: [string, Edit, number?][] = [
    ['slower', SLOWER, 6000],
    ['faster, with a new risk', ['cluster', /yml/, 'failsafe_mode: true', 'failsafe_mode: false'], -4000],
    ['a line that the test cluster leaves out', ['cluster', /db1/, '\ntags:', '\nlog:\n  level: DEBUG\ntags:']],
    ['a file whose lines are not compared', ['cluster', /service/, '[Service]', '[Service]\nNice=5']],
    ['a repaired base', ['base', /db2/, 'scope: shop', 'scope: [shop']],
  ];
  const texts = [];
  for (const [title, edit, ms] of cases) texts.push(`# ${title}\n\n${(await judgeEdit(edit, ms)).text}`);
  await expect(texts.join('\n')).toMatchFileSnapshot('runs.txt');
});

it('gives both sides one seed, and has both figures and the changed lines in Markdown and JUnit', async () => {
  const { shown, seeds } = await judgeEdit(SLOWER, 6000);
  expect(seeds).toEqual([seeds[0], seeds[0]]);
  for (const text of [renderChangeMarkdown(shown), renderChangeJUnit(shown)])
    expect(text).toMatch(/down for [\d.]+ s at worst, instead of [\d.]+ s on main[^]*inter 1s → 5s/);
  expect(renderChangeJUnit(shown)).toContain('tests="1" failures="1"');
});
