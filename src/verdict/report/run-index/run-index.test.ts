import { describe, expect, it } from 'vitest';
import type { RunResult } from '../../explain/run-result.js';
import { abortedRun, exampleRun, failingRun } from '../testing/example.js';
import { toHtml } from '../document/html.js';
import { toMarkdown } from '../document/markdown.js';
import { indexPage } from './page.js';
import { parseResult } from './parse.js';
import { runIndex, type Found, type FoundRun } from './run-index.js';
import { headlineOf, surroundings, totals } from './totals.js';

const passed = exampleRun().result;
const failed = failingRun().result;

function run(
  result: RunResult,
  changes: Partial<RunResult> = {},
  path = `${changes.scenario ?? result.scenario}/1`,
): FoundRun {
  return { path, hasReport: true, result: { ...result, ...changes } };
}

const host = { cores: 2, memoryBytes: 8 * 1024 ** 3, architecture: 'amd64', docker: '29.1.0' };
const MANY: Found[] = [
  run(passed, { act: 'Check `patronictl list`.', host }),
  run(passed, { scenario: 'etcd-loss', broke: 'dcs', host }),
  run(failed, { scenario: 'a-failure', broke: 'dcs', host }),
  run(passed, {
    scenario: 'unsure',
    broke: 'network',
    verdict: 'inconclusive',
    cause: 'The machine could not keep up.',
  }),
  run(failed, { scenario: 'async-loss', tags: ['planted'] }),
  { path: 'broken/1', why: 'run.json is broken: it ends too early' },
];

describe('the index of many runs', () => {
  it.each([
    ['12:00:20', /80\.0 s.*side by side/s],
    ['12:05:00', /2 min 00 s.*one run after another/s],
  ])('tells how long two runs of a minute took, if the second began at %s', (time, card) => {
    const runs = ['12:00:00', time].map((one) =>
      run(passed, { scenario: `at-${one}`, startedAt: `2026-01-01T${one}.000Z`, durationMs: 60_000 }),
    );
    expect(toMarkdown(indexPage(runs))).toMatch(card);
  });

  it('puts what did not pass first, the worst before the others', () => {
    const { open, unreadable, verdict } = runIndex(MANY);
    expect(open.map(({ result }) => result.scenario)).toEqual(['a-failure', 'unsure']);
    expect(unreadable.map(({ path }) => path)).toEqual(['broken/1']);
    expect(verdict).toBe('fail');
    const html = toHtml(indexPage(MANY));
    expect(html.indexOf('id="open"')).toBeLessThan(html.indexOf('id="runs-1"'));
  });

  it('groups by what broke, what did not pass first in each', () => {
    const groups = runIndex(MANY).groups.map(({ title, rows }) => [
      title,
      ...rows.map(({ result }) => result.scenario),
    ]);
    expect(groups).toEqual([
      ['Leader', 'leader-kill'],
      ['DCS', 'a-failure', 'etcd-loss'],
      ['Network', 'unsure'],
      ['Planted bugs, each of which has to be found', 'async-loss'],
    ]);
  });

  it('says in a sentence how it went', () => {
    expect(headlineOf(runIndex(MANY))).toMatch(/^2 of 4 .* 1 fail, 1 inconclusive\. 1 of 1 planted .* 1 run directory/);
    expect(headlineOf(runIndex([run(passed), run(passed, { scenario: 'other' })]))).toBe('All 2 runs passed.');
  });

  it('counts the newest run of a scenario, and shows the earlier ones beside it', () => {
    const later = run(passed, { startedAt: '2025-11-03T10:00:00.000Z' }, 'leader-kill/2');
    const index = runIndex([run(failed), later]);
    expect(index.verdict).toBe('pass');
    expect(index.rows.map(({ path, earlier }) => [path, earlier.map((one) => one.path)])).toEqual([
      ['leader-kill/2', ['leader-kill/1']],
    ]);
    for (const text of [toHtml(indexPage([run(failed), later])), toMarkdown(indexPage([run(failed), later]))])
      expect(text).toContain('1 earlier run does not (1 fail)');
  });

  it('takes other versions or another profile for another run', () => {
    const other = { ...passed.versions, patroni: '4.1.0' };
    const runs = [run(passed), run(passed, { versions: other }), run(passed, { profile: 'x' })];
    expect(runIndex([...runs, run(passed, { replication: 'strict' })]).rows).toHaveLength(4);
  });

  it('lets a run take the place of an earlier one whose stack never came up', () => {
    const unknown = { patroni: '', postgresql: '', etcd: '', haproxy: '' };
    const never = run(passed, { verdict: 'error', versions: unknown, startedAt: '2025-11-02T10:00:00.000Z' }, 'a/1');
    const later = run(passed, { startedAt: '2025-11-03T10:00:00.000Z' }, 'a/2');
    expect(runIndex([never, later])).toMatchObject({ verdict: 'pass', rows: [{ path: 'a/2', earlier: [{}] }] });
    const latest = run(passed, { ...never.result, startedAt: '2025-11-04T10:00:00.000Z' }, 'a/3');
    expect(runIndex([never, later, latest]).verdict).toBe('error');
  });

  it('takes a planted bug that was not found for a failure', () => {
    const index = runIndex([run(passed, { tags: ['planted'] })]);
    expect(index.verdict).toBe('fail');
    expect(toHtml(indexPage([run(passed, { tags: ['planted'] })]))).toContain('planted and not found');
    expect(runIndex([run(failed, { tags: ['planted'] })]).verdict).toBe('pass');
  });

  it('sums up over every run but planted bugs', () => {
    const index = runIndex(MANY);
    expect(totals(index)).toMatchObject({
      lost: 17,
      lostBeyond: 1,
      stale: 214,
      acknowledged: 4 * passed.writes.acknowledged,
    });
    expect(surroundings(index)).toMatchObject([
      { machine: '2 cores, 8.0 GiB, amd64, Docker 29.1.0', runs: 3, profile: 'fast' },
      { machine: 'unknown', runs: 2 },
    ]);
  });

  it('tells the runs of several hosts apart', () => {
    const on = (name: string, scenario: string) => run(passed, { scenario, host: { ...host, name } });
    const index = runIndex([on('node1', 'a'), on('node2', 'b'), on('node1', 'c')]);
    expect(surroundings(index)).toMatchObject([
      { machine: 'node1: 2 cores, 8.0 GiB, amd64, Docker 29.1.0', runs: 2 },
      { machine: 'node2: 2 cores, 8.0 GiB, amd64, Docker 29.1.0', runs: 1 },
    ]);
  });

  it('does not depend on the order in which runs were found', () => {
    expect(toHtml(indexPage(MANY.toReversed()))).toBe(toHtml(indexPage(MANY)));
    expect(toMarkdown(indexPage(MANY.toReversed()))).toBe(toMarkdown(indexPage(MANY)));
  });
});

describe('its page and its summary', () => {
  it('give of each run the outage, what was lost, and a link to its report', () => {
    const html = toHtml(indexPage(MANY));
    expect(html).toContain('href="leader-kill/1/report.html"');
    expect(html).toContain('<code>patronictl list</code>');
    const md = toMarkdown(indexPage(MANY));
    expect(md).toContain('[leader-kill](leader-kill/1/report.html)');
    expect(md).toMatch(
      /❌ FAIL \| \[a-failure\].*outage 20\.\d s<br>lost 17 \(of [\d,]+\)<br>stale 214 \(of which 3 went through HAProxy\)/,
    );
  });

  it('say in one row what was done, what was expected and what was measured, with every failed check', () => {
    const checks = [
      { name: 'leader', verdict: 'pass', expected: 'the same', measured: 'db1' },
      { name: 'misroutes', verdict: 'fail', expected: '0', measured: '7' },
      { name: 'machine', verdict: 'pass', expected: 'idle', measured: 'idle' },
    ] as RunResult['checks'];
    const kill = {
      fault: 'kill',
      target: 'dcs-majority',
      effectiveAtMs: 1000,
      healingAtMs: 31_000,
      healedAtMs: 32_000,
      proof: '',
    };
    const faults = [
      { ...kill, node: 'etcd1' },
      { ...kill, node: 'etcd2' },
      { ...kill, node: 'etcd3', effectiveAtMs: null },
    ];
    const md = toMarkdown(indexPage([run(failed, { checks, faults })]));
    expect(md).toContain('| verdict | what was done | expected | measured |');
    expect(md).toContain('(kill on etcd1, etcd2, healed after 30.0 s)');
    expect(md).toContain('| leader the same<br>misroutes 0 | leader db1<br>misroutes 7 |');
  });

  it('need no network and no script, and stay inside the page', () => {
    expect(toHtml(indexPage(MANY))).not.toMatch(/<script|<link|<img|\ssrc=|url\((?!#)|https?:\/\//);
  });

  it('hold text from elsewhere as text', () => {
    const hostile = '<script>alert(1)</script> | `x`';
    const found: Found[] = [
      run(failed, { title: hostile, cause: hostile, act: hostile }, 'a b/(1)'),
      { path: hostile, why: hostile },
    ];
    expect(toHtml(indexPage(found))).not.toContain('<script');
    const md = toMarkdown(indexPage(found));
    expect(md).not.toContain('<script');
    expect(md).toContain('](a%20b/%281%29/report.html)');
  });

  it('show no NaN, undefined or Infinity, not even of runs that never began or of none', () => {
    const found = [run(abortedRun().result, { startedAt: '' })];
    for (const one of [found, []])
      for (const text of [toHtml(indexPage(one)), toMarkdown(indexPage(one))])
        expect(text).not.toMatch(/\bNaN\b|\bundefined\b|Infinity/);
  });

  it('link to nothing where a run has no report', () => {
    expect(toHtml(indexPage([{ ...run(passed), hasReport: false }]))).not.toContain('href');
  });
});

describe('a page that can be handed in', () => {
  const page = (...found: Found[]) => toMarkdown(indexPage(found));

  it('names the test, the configuration, its differences and the versions', () => {
    const changes = [{ at: 'db1.yml:7', was: 'pre_promote', why: 'left out' }];
    const own = { stackFile: 'orders.yaml', tags: ['acceptance'], changes };
    const md = page(...['a', 'b', 'c'].map((scenario) => run(passed, { ...own, scenario })));
    for (const text of ['Patroni acceptance test', 'orders.yaml', 'db1.yml:7', 'ttl 20 s', 'No RTO or RPO was given'])
      expect(md).toContain(text);
    expect(page(run(passed))).not.toContain('acceptance');
  });

  it('names a pair of releases that Patroni does not support', () => {
    const versions = { ...passed.versions, patroni: '2.1.3', postgresql: '17.6' };
    expect(page(run(passed, { versions }))).toContain('Patroni 2.1.3 does not support PostgreSQL 17');
  });

  it('marks a pass that assumes a restart', () => {
    const md = page(run(passed, { restart: { isAssumed: true, text: 'It assumes a supervisor.' } }));
    for (const text of ['1 pass assumes that', 'if restarted', 'It assumes a supervisor.']) expect(md).toContain(text);
  });

  it('tells two rows of one scenario apart', () => {
    const rows = page(run(passed), run(passed, { stackFile: 'orders.yaml' }, 'leader-kill/2'))
      .split('\n')
      .filter((line) => line.includes('[leader-kill]'));
    expect(rows).toEqual([expect.stringContaining('built-in, profile fast'), expect.stringContaining('orders.yaml')]);
  });

  it('names the limits, and lets no run without them replace one that missed them', () => {
    const missed = run(failed, { userOptions: { rtoMs: 30_000, rpoMs: 0 } });
    const later = run(passed, { startedAt: '2025-11-03T10:00:00.000Z' }, 'leader-kill/2');
    expect(page(missed)).toContain('RTO 30s, RPO 0, in addition');
    expect(runIndex([missed, later]).verdict).toBe('fail');
  });

  it('counts a campaign', () => {
    const measured = {
      name: 'a.yml',
      verdict: 'fail',
      isOfCuts: false,
      rounds: 0,
      busyRounds: 0,
      settings: {},
    } as const;
    const campaign = {
      scenario: 'leader-kill',
      startedAt: '',
      headline: 'It got slower.',
      versions: null,
      configurations: [measured],
    };
    const found = [run(passed), { path: 'leader-kill/campaigns/1', hasReport: true, campaign }];
    expect(runIndex(found).verdict).toBe('fail');
    expect(page(...found)).toMatch(/\(leader-kill\/campaigns\/1\/report\.html\).* It got slower\./);
  });
});

describe('run.json of an index', () => {
  it('is read as it was written', () => {
    expect(parseResult(JSON.stringify(passed))).toEqual({ result: JSON.parse(JSON.stringify(passed)) as RunResult });
  });

  it.each([
    ['{"schemaVersion": 1, "scen', /^run\.json is broken: /],
    ['{"schemaVersion": 0}', 'run.json has schemaVersion 0, this patroni-chaos reads 1'],
    [JSON.stringify({ ...passed, verdict: 'good' }), /^run\.json is not that of a run: verdict: /],
    ['[]', /^run\.json is not that of a run: /],
    ['null', /^run\.json is not that of a run: /],
  ])('that cannot be shown says why: %s', (text, why) => {
    expect(parseResult(text)).toEqual({ why: typeof why === 'string' ? why : (expect.stringMatching(why) as string) });
  });
});
