import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { composeDirectory } from '../../core/paths.js';
import { SEVERITIES } from '../../deployment/fix.js';
import type { AuditResult, Remark } from '../result.js';
import { CASES } from '../../rules/testing/cases.js';
import { above, all, drop, replace, type Change, type Variation } from '../../rules/testing/sample.js';
import { auditStatically, expectUsersPage, formsOf, terminalOf } from '../testing/static-audit.js';
import { renderRunbook } from './runbook.js';

const BY_NAME = replace(/192\.0\.2\.1(\d):5432/g, 'db$1:5432', 'haproxy.cfg');

function timers(ttl: number, loop: number, retry: number): Change {
  return replace(/ttl: 20\n.*\n.*: 9/g, `ttl: ${ttl}\n    loop_wait: ${loop}\n    retry_timeout: ${retry}`);
}

describe('has no name of the twin, and a fix or a reason for each warning:', () => {
  it.for([
    ['no file', {}, { patroni: [], haproxy: undefined, paths: undefined }],
    ['only HAProxy', { change: drop('server db3') }, { patroni: [] }],
    [
      'one node',
      { nodes: 1, change: all(drop('^name'), replace('nosync: false', 'nosync: true')) },
      { haproxy: undefined },
    ],
    ['files without names', { change: all(drop('^name|watchdog|mode: required'), BY_NAME) }, {}],
    ['Patroni 2', { change: drop('failsafe_mode') }, { suite: 'bullseye' }],
    ['an RTO that no setting reaches', { objectives: { rtoMs: 5000 } }, {}],
    ['an RTO just below the shortest failover', { objectives: { rtoMs: 23_000 } }, {}],
  ] as const)('%s', async ([, variation, options]) => expectUsersPage(await auditStatically(variation, options)));
});

describe('an assumption', () => {
  const assumed = async (change: Change) => (await auditStatically({ change })).cluster?.assumptions ?? [];

  it("is none about servers that have the nodes' own names", async () => {
    expect((await assumed(BY_NAME)).filter((one) => one.includes('db1'))).toEqual([]);
  });

  it('about other addresses says which node each is', async () => {
    const all = await assumed(replace('192.0.2.', '198.51.100.', 'haproxy.cfg'));
    expect(all.flatMap((one) => /^server (\w+) .* (\w+)$/.exec(one)?.slice(1).join() ?? [])).toEqual([
      'db1,db1',
      'db2,db2',
      'db3,db3',
    ]);
  });

  it('claims no verification where the files have sslmode require', async () => {
    const change = all(above('max_connections', "ssl: 'on'"), above('username: repl', 'sslmode: require'));
    expect((await assumed(change)).filter((one) => /sslmode|verif|certif/.test(one))).toEqual([
      expect.stringMatching(/^certificates: they are valid/),
    ]);
  });

  it("about Patroni's system user is made only where it logs in by the socket", async () => {
    const admin = replace('username: postgres', 'username: admin');
    const bySocket = all(admin, above('data_dir', 'use_unix_socket: true'));
    const systemUser = expect.stringContaining('system user') as string;
    expect(await assumed(admin)).not.toContainEqual(systemUser);
    expect(await assumed(bySocket)).toContainEqual(systemUser);
  });

  it('stands for an archive, whose script may discard the WAL', async () => {
    const change = above('max_connections', "archive_mode: 'on'\n        archive_command: /scripts/archive.sh %p");
    expect(await assumed(change)).toContainEqual(expect.stringMatching(/^the WAL archive: /));
  });

  it('of a proxy in front of a PostgreSQL on the loopback is not contradicted by a warning', async () => {
    const change = all(replace('0.0.0.0:5432', '127.0.0.1:5432'), replace(/(2\.1\d):5432/g, '$1:7433'));
    const { warnings, cluster } = await auditStatically({ change });
    expect(warnings).toEqual([]);
    expect(cluster?.assumptions).toContainEqual(expect.stringContaining('is forwarded'));
  });

  it('is in sight on the page, below the warnings', async () => {
    const [html = ''] = formsOf(await auditStatically({ change: drop('failsafe_mode') }));
    expect(html.replaceAll(/<details[ >].*?<\/details>/gs, '')).toMatch(/no-failsafe.*later edits of bootstrap\.dcs/s);
  });
});

describe('a figure', () => {
  const change = all(timers(30, 10, 10), drop('synchronous_mode'), replace('mode: required', 'mode: off'));
  const audit = (rtoMs: number) =>
    auditStatically({ change, objectives: { rtoMs, rpoMs: 0 } }, { haproxy: undefined }, ['no-watchdog', 'not-strict']);

  it('that only our own fix causes stands under that fix', async () => {
    const { warnings, runbook } = await audit(45_000);
    expect(warnings.map(({ rule }) => rule)).toEqual(['asynchronous', 'no-watchdog']);
    expect(runbook?.fixes).toMatchObject([
      { rule: 'asynchronous' },
      { rule: 'no-watchdog' },
      { rule: 'not-strict', cost: expect.stringContaining('7 s longer: 48 s without writes') as string },
      { rule: 'slow-failover', why: expect.stringMatching(/^after the fix for the warning `not-strict`: /) as string },
    ]);
  });

  it('of a warning is that of the files as they are', async () => {
    const { warnings } = await audit(30_000);
    expect(warnings.find(({ rule }) => rule === 'slow-failover')?.text).toContain('costs an estimated 33 s');
  });
});

describe('a fix that a reader may make alone', () => {
  const costOf = async (name: string, variation: Variation) =>
    (await auditStatically(variation, {}, [name])).warnings.find(({ rule }) => rule === name)?.fix?.cost;

  it('has the cost that an earlier fix would take away', async () => {
    const change = drop('synchronous_mode|primary_start_timeout');
    expect(await costOf('slow-crash-recovery', { change })).toContain('can lose acknowledged writes');
  });

  it('is not the value that another fix gives one of its settings', async () => {
    const { warnings } = await auditStatically({ change: all(timers(10, 3, 6), drop('failsafe_mode')) });
    expect(warnings.find(({ rule }) => rule === 'short-retry-timeout')).toMatchObject({
      fix: undefined,
      whyNoFix: expect.stringContaining('the other fixes') as string,
    });
  });

  it('names the change that it calls for', async () => {
    const change = all(timers(30, 10, 10), drop('synchronous_mode|watchdog|mode: required'));
    expect(await costOf('no-watchdog', { change, objectives: {} })).toContain('It needs `loop_wait: 4` too');
  });
});

it.for([
  [[30, 10, 30], 'loop_wait: 3; retry_timeout: 9'],
  [[30, 10, 12], 'loop_wait: 3; retry_timeout: 9'],
  [[30, 20, 10], 'loop_wait: 3; retry_timeout: 9'],
  [[60, 45, 10], 'loop_wait: 30'],
  [[20, 10, 10], 'loop_wait: 2; retry_timeout: 6'],
  [[30, 40, 40], 'loop_wait: 3; retry_timeout: 9'],
  [[10, 2, 4], 'ttl: 20'],
] as const)('the fix of the timers %j is %s', async ([[ttl, loop, retry], expected]) => {
  const { warnings } = await auditStatically({ change: timers(ttl, loop, retry), objectives: {} });
  expect(warnings.map(({ rule, fix }) => [rule, fix?.changes.join('; ').replaceAll('`', '')])).toEqual([
    ['timing', expected],
  ]);
});

it('without failsafe mode, the fix of the timers raises ttl rather than shorten retry_timeout below 9 s', async () => {
  const { warnings } = await auditStatically({
    change: all(timers(20, 10, 10), drop('failsafe_mode')),
    objectives: {},
  });
  const { fix } = warnings.find(({ rule }) => rule === 'timing') ?? {};
  expect(fix?.changes).toEqual(['`ttl: 29`', '`loop_wait: 2`', '`retry_timeout: 9`']);
  expect(fix?.cost).toContain('A failover takes 9 s longer.');
});

it('the sample has the recommended timers for the quickest failover, and gets no warning', async () => {
  const sample = readFileSync(join(composeDirectory(), 'examples/audit/db1.yml'), 'utf8');
  expect(sample).toMatch(/ttl: 20\s+loop_wait: 2\s+retry_timeout: 6\n/);
  const { warnings } = await auditStatically({ change: timers(20, 2, 6) });
  expect(warnings).toEqual([]);
});

it('asks for one upgrade, to a release that has the fixes of all known bugs', async () => {
  const result = await auditStatically({}, { running: { patroni: '4.0.1' } });
  const upgrades = result.warnings.flatMap(({ fix }) => fix?.changes ?? []);
  expect([upgrades.length > 1, new Set(upgrades).size, result.remedies.byHand.length]).toEqual([true, 1, 1]);
  expect(renderRunbook(result)?.match(/upgrade Patroni/g)).toHaveLength(1);
  const [patroni = ''] = /\d[\d.]+/.exec(upgrades[0] ?? '') ?? [];
  const after = await auditStatically({}, { running: { patroni } });
  const names = result.warnings.map(({ rule }) => rule);
  expect(after.warnings.filter(({ rule }) => names.includes(rule))).toEqual([]);
});

it("blames the user's line for a setting that the chosen release lacks", async () => {
  await expect(auditStatically({}, { suite: 'bullseye' })).rejects.toThrow(/^\S*db1\.yml:25: .*Patroni 3\.0 or later/);
});

describe('the terminal', () => {
  const AT = `/a b/${'long/'.repeat(20)}db1.yml:1`;
  const many = async (): Promise<AuditResult> => {
    const warnings = SEVERITIES.flatMap((severity) =>
      [1, 2, 3, 4, 5, 6, 7].map((number): Remark => ({
        rule: `${severity}-${number}`,
        title: 'The title of a problem fits a line',
        severity,
        at: AT,
        text: 'word '.repeat(60),
      })),
    );
    const result = { ...(await auditStatically(CASES['rise-slow'])), warnings };
    return { ...result, headline: `Fix it first (${AT}).` };
  };

  it.for([60, 80, 100])(
    'fits two screens of %i columns, cuts nothing, and counts what it leaves out',
    async (width) => {
      const text = terminalOf(await many(), { width });
      const lines = text.trimEnd().split('\n');
      expect(lines.reduce((rows, line) => rows + (Math.ceil(line.length / width) || 1), 0)).toBeLessThanOrEqual(45);
      expect(lines.filter((line) => (line.length > width || /…|long\//.test(line)) && !line.includes(AT))).toEqual([]);
      const shown = text.match(/(?<=^ {4})[a-z-]+-\d$/gm) ?? [];
      expect(shown.slice(0, 5)).toEqual([1, 2, 3, 4, 5].map((one) => `data-loss-${one}`));
      expect(text).toContain(`\n${28 - shown.length} more in the report`);
      expect(text).toMatch(
        /RTO 45 s +missed +the settings rule it out\s+\(slow-failover\)\n(.* likely met .*\n){3}\nFAIL /,
      );
    },
  );

  it('has the whole sentences of a few warnings', async () => {
    const text = terminalOf(await auditStatically({ change: drop('failsafe_mode') })).replaceAll(/\s+/g, ' ');
    expect(text).toContain('DCS is down failsafe_mode is off: without its DCS, a healthy leader stops taking writes.');
  });

  it('has them all with --verbose', async () => {
    expect(terminalOf(await many(), { verbose: true }).match(/^ +- The title .*-\d$/gm)).toHaveLength(28);
  });
});
