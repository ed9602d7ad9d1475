import { countLines } from '../../verdict/report/testing/count-lines.js';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findForegone } from '../../verdict/report/result/before-run.js';
import { parse, stringify } from 'yaml';
import { describeForegone } from '../../cli/run/foregone.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { resolveChoices } from '../../commands/request/choices.js';
import type { ClusterProblem } from '../../history/no-cluster.js';
import { commandsOf } from '../../run/output/reproduce.js';
import { findScenario } from '../../scenario/file/find.js';
import { scenarioSchema, type Scenario } from '../../scenario/file/schema.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { timeOutage } from '../../verdict/judge/testing/timed-outage.js';
import { judgeNamed as judge } from '../../verdict/judge/testing/judge-named.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { AT, leaderKill } from '../../verdict/judge/testing/cases.js';
import { renderJUnit } from '../../verdict/report/junit.js';
import { formatResult } from '../../verdict/report/result/result.js';
import { renderMarkdown } from '../../verdict/report/run-document.js';
import { above, all, drop, replace, writeCluster, type Change } from '../testing/sample.js';

/** A run in which all went well, so that only the files can stand against a pass. Its outage lasts 21 s. */
const FLAWLESS = leaderKill().events();
const LIMITS = { rtoMs: 45_000, rpoMs: 0 };
const SCREEN = { width: 80, color: false };
const ASYNCHRONOUS = drop('synchronous_mode');
/** The user's own, so that no result has to name ours. */
const OWN_FILTER = replace(/$/g, '\n    filter trace quiet\n', 'haproxy.cfg');
const LOOPBACK = replace('bind *:5000', 'bind 127.0.0.1:5000');

function write(change: Change = (text) => text): string {
  const folder = mkdtempSync(join(tmpdir(), 'result-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeCluster(folder, { change: all(change, OWN_FILTER) });
  return folder;
}

/** The scenario as a run stores it, and as `replay` reads it again. */
async function prepare(folder: string, options: object = LIMITS, name = 'leader-kill'): Promise<Scenario> {
  const scenario = await loadToRun(await findScenario(name), await resolveChoices({ config: [folder], ...options }));
  return scenarioSchema.parse(parse(stringify(scenario)));
}

interface Shown {
  result: RunResult;
  /** As a user in that folder sees it. */
  screen: string;
  /** The same on one line. */
  text: string;
  /** The screen with all that the report adds. */
  whole: string;
}

async function run(folder: string, options?: object, name = 'leader-kill', events = FLAWLESS): Promise<Shown> {
  const judged = judge(await prepare(folder, options, name), events);
  const result = JSON.parse(JSON.stringify(judged).replaceAll(`${folder}/`, '').replaceAll(folder, '.')) as RunResult;
  const commands = await commandsOf(result, await findScenario(name));
  const screen = formatResult(result, { ...commands, report: 'report.html' }, SCREEN);
  const join = (lines: string): string => lines.replaceAll(/\\?\s+/g, ' ').replaceAll('  ', ' ');
  const whole = formatResult(result, { ...commands, report: 'report.html', isWhole: true }, SCREEN);
  return { result, screen, text: join(screen), whole };
}

const listFixes = ({ causes = [] }: RunResult) => causes.flatMap(({ fixes = [] }) => fixes);
const listMistakes = ({ causes = [] }: RunResult) => causes.flatMap(({ mistake }) => mistake ?? []);
const inEachFile = (line: number): string[] => [1, 2, 3].map((n) => `db${n}.yml:${line}`);

const NO_SUCCESSOR = replace('nofailover: false', 'nofailover: true');
const NO_SHUTDOWN = replace(' on-marked-down shutdown-sessions', '');
const DELAY = above('data_dir', 'recovery_conf: { recovery_min_apply_delay: 4h }', 'db3.yml');

it('is worded as in the stored text', async () => {
  const synchronous = leaderKill({ config: { patroni: { synchronousMode: true } } }).events();
  const cases: [string, Change, typeof FLAWLESS?][] = [
    ['asynchronous replication, and a question for later', all(ASYNCHRONOUS, LOOPBACK), FLAWLESS],
    ['a fix that --set cannot make', NO_SUCCESSOR],
    ['a port on the loopback', LOOPBACK],
    ['a script that the test cluster cannot run', above('data_dir', 'pre_promote: /bin/fence')],
    ['files that differ in bootstrap.dcs', drop('synchronous_mode_strict', 'db2.yml', 'db3.yml')],
    ['a delayed replica', DELAY],
    ['no failsafe mode', drop('failsafe_mode')],
    ['no strict mode', drop('strict')],
  ];
  const texts = [];
  for (const [title, change, events = synchronous] of cases)
    texts.push(`# ${title}\n\n${(await run(write(change), LIMITS, 'leader-kill', events)).whole}`);
  await expect(texts.join('\n')).toMatchFileSnapshot('result.txt');
});

it('tells a pass in at most 12 lines, with each figure once beside the sum', async () => {
  const { result, screen } = await run(write());
  expect(result).toMatchObject({ verdict: 'pass', limitsMs: { writeOutage: 45_000 } });
  expect(countLines(screen)).toBeLessThanOrEqual(12);
  // The sum of the worst case begins with the measurement of the heading.
  const figures = screen.replace(/[\d.]+ s, and /, '').match(/[\d.]+ m?s\b/g) ?? [];
  expect(figures).toEqual([...new Set(figures)]);
  expect(screen).not.toMatch(/On call|Not tested|[a-z][A-Z]/);
});

describe('the nodes', () => {
  it("have the user's names in the result and in its fields", async () => {
    const { result, screen } = await run(write());
    expect(screen).toContain('replaced by db2');
    expect(screen).not.toMatch(/patroni\d/);
    expect(result).toMatchObject({ leader: { after: 'db2' } });
  });

  it("belong to a cluster with the user's scope, if a test cluster can have it", async () => {
    const resolveScope = async (scope: string) =>
      (await resolveStack((await prepare(write(replace(/^scope: .*/gm, `scope: ${scope}`)))).stack)).topology.scope;
    expect([await resolveScope('billing'), await resolveScope(`"it's/main"`)]).toEqual(['billing', undefined]);
  });

  it('are renamed once where the names of the user are like ours', async () => {
    const countFromZero: Change = (text) =>
      text.replaceAll(/\bdb(\d)/g, (_all, n: string) => `patroni${Number(n) - 1}`);
    expect((await run(write(countFromZero))).text).toContain('replaced by patroni1;');
    const { text } = await run(write(all(countFromZero, NO_SUCCESSOR)));
    expect(text).toMatch(/Reload Patroni on patroni0 and patroni1 /);
  });
});

describe('a fix', () => {
  it('does not reload Patroni through the REST API that it mends', async () => {
    const { filesSay } = await prepare(write(replace(/192[\d.]+:8008/g, '127.0.0.1:8008')), LIMITS, 'switchover');
    expect(filesSay.warnings.find(({ rule }) => rule === 'rest-address').fix.apply).toEqual([
      expect.stringMatching(/db1, db2 and db3 .*SIGHUP/),
    ]);
  });

  it('reloads every node before it restarts any', async () => {
    const { filesSay } = await prepare(write(replace('/run/postgresql', "'.'")));
    expect(filesSay.warnings.find(({ rule }) => rule === 'socket-in-data-dir').fix.apply).toEqual([
      expect.stringMatching(/db1, db2 and db3 .*`patronictl reload`/),
      expect.stringMatching(/^Then restart PostgreSQL/),
    ]);
  });

  it('names every file, the command that tries it, and what a running cluster needs', async () => {
    const { result, screen, text } = await run(write(ASYNCHRONOUS));
    expect(result.verdict).toBe('fail');
    expect(listMistakes(result)).toMatchObject([{ rule: 'asynchronous', at: inEachFile(18), rulesOut: 'an RPO of 0' }]);
    expect(listFixes(result)).toMatchObject([
      {
        edits: [{ of: 'dynamic', path: ['synchronous_mode'], value: true }],
        apply: [expect.stringContaining('`patronictl edit-config`')],
      },
    ]);
    expect(text).toContain('Try patroni-chaos run leader-kill --config . --rto 45s --rpo 0 --set synchronous_mode=on ');
    expect(countLines(screen)).toBeLessThanOrEqual(25);
  });

  it('of several mistakes is one command, with which the files pass', async () => {
    const folder = write(all(ASYNCHRONOUS, replace(/ttl: \d+/g, 'ttl: 60')));
    const foregone = await describeForegone({ scenario: await prepare(folder) }, { ...SCREEN, width: 1000 });
    const [, set = ''] = /^Try .* --set (\S+)$/m.exec(foregone ?? '') ?? [];
    expect(set).toMatch(/^synchronous_mode=on,ttl=\d+/);
    expect(
      await describeForegone({ scenario: await prepare(folder, { ...LIMITS, set: [set] }) }, SCREEN),
    ).toBeUndefined();
  });

  it('raises an RTO that no timers meet, to one with which the files do not fail', async () => {
    const folder = write(all(ASYNCHRONOUS, replace(/ttl: \d+/g, 'ttl: 30')));
    const { result, text } = await run(folder, { rtoMs: 15_000, rpoMs: 0 }, 'leader-kill', timeOutage().events());
    expect(result.causes?.map(({ check }) => check)).toEqual(['write-outage', 'configuration']);
    expect(listFixes(result)[0]).toMatchObject({ rtoMs: 26_000, outage: { nowMs: 38_800, worstMs: 24_800 } });
    expect(text.match(/(?<=✗ )(write outage|configuration)/g)?.toSorted()).toEqual(['configuration', 'write outage']);
    const [, rto, set = ''] = /Raise your RTO to (\d+) s.* --rto \1s --rpo 0 --set (\S+)/.exec(text) ?? [];
    const scenario = await prepare(folder, { rtoMs: 1000 * Number(rto), rpoMs: 0, set: [set] });
    expect(await describeForegone({ scenario }, SCREEN)).toBeUndefined();
  });

  it.each([
    [30, 30, 33],
    [20, 30, 33],
    [30, 35, 35],
  ])(
    "counts strict mode's wait for a rewind: ttl %i and an RTO of %i s are tried with %i s",
    async (ttl, rto, tried) => {
      const folder = write(replace(/ttl: \d+/g, `ttl: ${ttl}`));
      const { filesSay } = await prepare(folder, { rtoMs: 1000 * rto });
      const fix = filesSay?.warnings.find(({ rule }) => rule === 'slow-failover')?.fix;
      expect(fix).toBeDefined();
      expect(fix?.rtoMs ?? 1000 * rto).toBe(1000 * tried);
    },
  );

  it('raises no RTO for a lost standby because a dead leader would miss it', async () => {
    const folder = write(replace(/ttl: \d+/g, 'ttl: 30'));
    const { filesSay } = await prepare(folder, { rtoMs: 30_000 }, 'commit-standby-freeze');
    const fix = filesSay?.warnings.find(({ rule }) => rule === 'slow-failover')?.fix;
    expect([fix?.set, fix?.rtoMs]).toEqual([['ttl=20', 'retry_timeout=6'], undefined]);
  });

  it('can be tried although the files name their synchronous standbys', async () => {
    const folder = write(all(ASYNCHRONOUS, above('max_connections', "synchronous_standby_names: 'ANY 1 (*)'")));
    const [, set = ''] = /Try .* --set (\S+)/.exec((await run(folder)).text) ?? [];
    expect((await run(folder, { ...LIMITS, set: [set] })).result.verdict).toBe('pass');
  });

  it("replaces the user's own --set", async () => {
    const { text } = await run(write(ASYNCHRONOUS), { ...LIMITS, set: ['synchronous_mode=off', 'loop_wait=1'] });
    expect(text).toMatch(/\(--set synchronous_mode=off\).* --set synchronous_mode=on,loop_wait=1 /);
  });

  it('that --set cannot make asks for the edit and the reload, and keeps what guards against harm', async () => {
    const folder = write(NO_SUCCESSOR);
    const { result, text } = await run(folder);
    const guards = result.causes?.flatMap(({ fixes = [] }) => fixes.flatMap(({ checkFirst = [] }) => checkFirst)) ?? [];
    expect(guards.length).toBeGreaterThan(0);
    for (const guard of guards) expect(text).toContain(guard.replaceAll('`', ''));
    expect(listMistakes(result)).toMatchObject([{ rule: 'no-successor', at: ['db1.yml:37', 'db2.yml:37'] }]);
    const edits = ['patroni1', 'patroni2'].map((node) => ({
      of: 'node',
      node,
      path: ['tags', 'nofailover'],
      value: false,
    }));
    expect(listFixes(result)).toMatchObject([
      { edits, set: [], needsEdit: true, apply: [expect.stringContaining('`patronictl reload`')] },
    ]);
  });

  it("of etcd's timers has their lines", async () => {
    const members = [1, 2, 3].map((n) => `m${n}=http://192.0.2.2${n}:2380`).join();
    const folder = write(all(replace(/ttl: \d+/g, 'ttl: 30'), replace(/retry_timeout: \d+/g, 'retry_timeout: 10')));
    for (const n of [1, 2, 3]) {
      const urls = `LISTEN_PEER_URLS=http://192.0.2.2${n}:2380 INITIAL_ADVERTISE_PEER_URLS=http://192.0.2.2${n}:2380 LISTEN_CLIENT_URLS=http://192.0.2.2${n}:2379 ADVERTISE_CLIENT_URLS=http://192.0.2.2${n}:2379`;
      const settings = `NAME=m${n} ${urls} INITIAL_CLUSTER=${members} HEARTBEAT_INTERVAL=600 ELECTION_TIMEOUT=6000`;
      writeFileSync(join(folder, `etcd${n}.env`), settings.replaceAll(/(\S+) ?/g, 'ETCD_$1\n'));
    }
    const { result, text } = await run(
      folder,
      { rtoMs: 20_000 },
      'leader-kill',
      timeOutage({ config: { dcs: { electionMs: 6000 } } }).events(),
    );
    const [fix] = listFixes(result);
    expect(result.causes?.[0]?.timeSpent?.[0]?.timer).toBe('leader-key');
    expect(fix?.edits?.[0]).toMatchObject({ of: 'hand', setting: { program: 'etcd', name: 'election-timeout' } });
    expect(fix?.changes[0]).toContain('(etcd1.env:8, etcd2.env:8 and etcd3.env:8)');
    expect(text).not.toMatch(/audit|can cost/);
  });

  it('is the same in JUnit and at the top of the report', async () => {
    const { result } = await run(write(ASYNCHRONOUS));
    const drawn = formatResult(result, {}, SCREEN).trimEnd().replaceAll('\n', '&#10;');
    expect(renderJUnit([result])).toContain(`<testcase name="configuration"`);
    expect(renderJUnit([result]).replaceAll('&apos;', "'")).toContain(`<failure message="${drawn}"`);
    expect(renderMarkdown(result, FLAWLESS)).toMatch(/^## .*RPO of 0[^#]*\*\*Fix:\*\* Set `synchronous_mode/);
  });
});

describe('a question', () => {
  /** Does what the screen says under that label. */
  function answer(folder: string, { screen }: Shown, label: string): void {
    const [, line] = new RegExp(`^${label} +Add this line to audit-answers.yaml:\\n +(.*)`, 'm').exec(screen) ?? [];
    appendFileSync(join(folder, 'audit-answers.yaml'), `${line}\n`);
  }

  it('has the real value and its line, and its printed answer gives a pass that lists it', async () => {
    const folder = write(LOOPBACK);
    const asked = await run(folder);
    expect(asked.result).toMatchObject({
      verdict: 'inconclusive',
      questions: [{ ifSo: { line: expect.stringMatching(/^bind: /) as string } }],
    });
    expect(asked.text).toMatch(/bind 127.0.0.1:5000 \(haproxy.cfg:\d+\)/);
    answer(folder, asked, 'If so');
    const { result, text } = await run(folder);
    expect(result).toMatchObject({ verdict: 'pass', accepted: [{ name: 'bind', at: ['haproxy.cfg:13'] }] });
    expect(text).toContain(`Accepted bind (haproxy.cfg:13): ${result.accepted?.[0]?.reason}`);
  });

  it('is asked before pg_hba is blamed for a cluster that did not form, if no file has the real one', async () => {
    const ignored = above('tags:', 'pg_hba: [host all all 0.0.0.0/0 md5]');
    const scenario = await prepare(write(all(replace(/^ {2}pg_hba:\n( {4}.*\n)+/gm, ''), ignored)));
    const judgeStart = (problem: ClusterProblem): RunResult => {
      const aborted = { id: 1, t: 9000, unc: 0, src: 'runner', code: 'NO_CLUSTER', message: '' };
      const noCluster = { primaries: [], problems: [problem] };
      return judge(scenario, [{ ...aborted, kind: 'aborted', reason: 'error', noCluster }]);
    };
    const refused = judgeStart({ node: 'patroni2', text: 'refused', sign: 'replication-refused', logLine: 'no entry' });
    expect(refused.verdict).toBe('inconclusive');
    expect(refused.questions?.[0]?.text).toContain('If pg_hba.conf is as assumed');
    expect(judgeStart({ node: 'patroni1', text: 'down', logLine: 'min_wal_size is too small' }).verdict).toBe('fail');
  });

  it.each(['REASON', 'reason', 'TODO', '<why>', '...'])('takes no %s for an answer', async (reason) => {
    const folder = write(LOOPBACK);
    writeFileSync(join(folder, 'audit-answers.yaml'), `bind: "${reason}"\n`);
    await expect(prepare(folder)).rejects.toThrow(/audit-answers.yaml:1:1: expected your own reason .* placeholder/);
  });

  it('is only announced after a failure, which no answer can change', async () => {
    const folder = write(all(ASYNCHRONOUS, LOOPBACK));
    const { text, result } = await run(folder);
    const foregone = await describeForegone({ scenario: await prepare(folder) }, { ...SCREEN, width: 1000 });
    for (const shown of [text, foregone]) {
      expect(shown).toMatch(/Later .* 1 question/);
      expect(shown).not.toContain('Question');
    }
    expect(result.laterQuestions?.[0]?.text).toContain("HAProxy's own host");
  });

  it('is not asked about the number of nodes if the limit is missed with any number', async () => {
    const file = join(write(drop('synchronous_mode_strict')), 'db1.yml');
    expect(findForegone(await prepare(file, { rtoMs: 15_000 }))).toMatchObject({
      verdict: 'likely-fail',
      questionCount: 0,
    });
  });

  it('about an unread file comes with the fix of the failure that its answer would leave', async () => {
    const folder = write(replace(/ttl: \d+/g, 'ttl: 60'));
    writeFileSync(
      join(folder, 'setup.sh'),
      'cat > /etc/patroni.yml <<EOF\nscope: shop\nbootstrap:\n  dcs:\n    ttl: $TTL\nEOF\n',
    );
    const { result, text } = await run(folder, { rtoMs: 15_000 });
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      questions: [
        { ifNot: { line: expect.stringMatching(/^setup\.sh: /) as string } },
        { at: inEachFile(19), fix: { set: ['ttl=20', 'retry_timeout=6'], rtoMs: 33_000 } },
      ],
    });
    expect(text).toContain('If so Set ttl: 20');
  });

  it('keeps a pass from a folder without a setting of Patroni, and names the files that were left', async () => {
    const folder = write();
    for (const n of [1, 2, 3]) rmSync(join(folder, `db${n}.yml`));
    writeFileSync(join(folder, 'site.yml'), '- name: Start Patroni\n  docker_container: { env: { TTL: 120 } }\n');
    const asked = await run(folder, { rtoMs: 45_000 });
    expect(asked.result).toMatchObject({
      verdict: 'inconclusive',
      questions: [
        {
          text: expect.stringContaining('left unread: site.yml.') as string,
          ifNot: { line: expect.stringMatching(/^patroni-settings: /) as string },
        },
      ],
    });
    const onDefaults = /^PASS .*Not tested .*Patroni's defaults were used/;
    expect((await run(join(folder, 'haproxy.cfg'), { rtoMs: 45_000 })).text).toMatch(onDefaults);
    answer(folder, asked, 'If not');
    expect((await run(folder, { rtoMs: 45_000 })).text).toMatch(onDefaults);
  });

  it('is asked about a task with dynamic settings only if the files of the nodes have none', async () => {
    const task = '- name: Set the timers\n  command: patronictl edit-config --force -s ttl=120\n';
    const [sound, bare] = [write(), write((text) => text.replace(/^bootstrap:\n( .*\n|\n)*/m, ''))];
    const ask = async (folder: string): Promise<string> => JSON.stringify((await prepare(folder)).filesSay.doubts);
    for (const folder of [sound, bare]) writeFileSync(join(folder, 'timers.yml'), task);
    expect(await ask(bare)).toMatch(/Does \S*timers.yml change a setting.*--show-config: /);
    expect(await ask(sound)).toBe('[]');
  });

  it.each([
    ['pgpool.conf', "backend_hostname0 = 'db1'\n", (text: string) => text],
    ['pre_promote', '', above('data_dir', 'pre_promote: /bin/fence')],
  ])('offers to measure without %s, and the pass says so', async (name, text, change) => {
    const folder = write(change);
    if (text) writeFileSync(join(folder, name), text);
    const asked = await run(folder);
    expect(asked.result).toMatchObject({
      verdict: 'inconclusive',
      questions: [
        {
          ifSo: { line: `${name}: measure without it` },
          ifNot: { text: expect.stringContaining('`patroni-chaos drill`') as string },
        },
      ],
    });
    answer(folder, asked, 'If so');
    expect((await run(folder)).text).toMatch(new RegExp(`^PASS .* Measured without ${name}\\. .*Left out ${name}`));
  });

  it('is not asked about a template without a placeholder, nor about files that say the same', async () => {
    const folder = write();
    const [proxy, text] = [join(folder, 'haproxy.cfg'), readFileSync(join(folder, 'haproxy.cfg'), 'utf8')];
    writeFileSync(`${proxy}.j2`, `# {{ ansible_managed }}\n${text}`);
    writeFileSync(join(folder, 'haproxy-lb2.cfg'), `# lb2\n${text.replaceAll(' check ', '  check ')}\n`);
    expect((await run(folder)).result.verdict).toBe('pass');
    for (const file of [proxy, join(folder, 'haproxy-lb2.cfg')]) rmSync(file);
    expect((await prepare(folder)).stack.haproxy).toContain('shutdown-sessions');
    expect((await run(folder)).result.verdict).toBe('pass');
  });

  it('about a template with a placeholder prints the option with which it is read', async () => {
    const folder = write();
    const proxy = join(folder, 'haproxy.cfg');
    writeFileSync(`${proxy}.j2`, readFileSync(proxy, 'utf8').replace('192.0.2.13', '{{ db3 }}'));
    rmSync(proxy);
    expect((await run(folder)).result).toMatchObject({
      verdict: 'inconclusive',
      questions: [{ ifSo: { line: '--config haproxy.cfg.j2' } }],
    });

    expect((await run(folder, { ...LIMITS, config: [folder, `${proxy}.j2`] })).result.verdict).toBe('pass');
  });

  const pooler = (entry: string): string => `[databases]\nshop = ${entry}\n[pgbouncer]\nlisten_addr = *\n`;

  it('is not asked about the PgBouncers of the nodes, to which nothing leads', async () => {
    const folder = write();
    writeFileSync(join(folder, 'pgbouncer-lb.ini'), pooler('host=127.0.0.1 port=5000'));
    for (const n of [1, 2, 3]) writeFileSync(join(folder, `pgbouncer-db${n}.ini`), pooler('host=127.0.0.1 port=5432'));
    expect((await prepare(folder)).stack.programs?.filter(({ program }) => program === 'pgbouncer')).toMatchObject([
      { host: 'proxy1' },
    ]);
    expect((await run(folder)).result.verdict).toBe('pass');
  });

  it('blames only the first of two PgBouncers in a row for staying with a node', async () => {
    const folder = write();
    writeFileSync(join(folder, 'pgbouncer-lb.ini'), pooler('host=192.0.2.11 port=6432'));
    for (const n of [1, 2, 3]) writeFileSync(join(folder, `pgbouncer-db${n}.ini`), pooler('host=127.0.0.1 port=5432'));
    writeFileSync(join(folder, 'audit-answers.yaml'), '--entry: pgbouncer\n');
    const { text } = await run(folder);
    expect(text).toContain('PgBouncer stays with db1 (pgbouncer-lb.ini:2)');
    expect(text).not.toContain('pgbouncer-db');
  });

  it.each([
    ['haproxy:5000', 'pass', []],
    ['pgbouncer:6432', 'fail', ['pooler-fixed-node']],
  ])(
    "asks for the applications' port if PgBouncer bypasses HAProxy, and decides: %s",
    async (entry, verdict, rules) => {
      const folder = write();
      writeFileSync(join(folder, 'pgbouncer.ini'), pooler('host=192.0.2.11 port=5432'));
      const asked = await run(folder);
      expect(asked.result).toMatchObject({
        verdict: 'inconclusive',
        questions: [{}],
      });
      expect(asked.text).toContain('# or writes: pgbouncer:6432 -> leader');
      const block = asked.result.questions[0].ifSo.line.replaceAll('haproxy:5000', entry);
      writeFileSync(join(folder, 'audit-answers.yaml'), block);
      const { result } = await run(folder);
      expect([result.verdict, listMistakes(result).map(({ rule }) => rule)]).toEqual([verdict, rules]);
    },
  );

  it('names the key in which bootstrap.dcs differs', async () => {
    const { result, text } = await run(write(drop('synchronous_mode_strict', 'db2.yml', 'db3.yml')));
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      questions: [{ ifNot: { line: '--show-config: show-config.yml' } }],
    });
    expect(text).toMatch(/db2.yml:18 and db3.yml:18.* in synchronous_mode_strict/);
    expect(text).not.toMatch(/twin|FILE/);
  });

  const HBA = (network: string): Change =>
    all(replace(/host all all 192\S+/g, 'host all postgres 192.0.2.0/24'), (text, file) =>
      file === 'db1.yml' ? text.replace(/^( +- )host all postgres.*\n/m, `$&$1host shop web ${network} md5\n`) : text,
    );

  it.each(['203.0.113.0/24', '192.0.2.0/24'])('keeps a pass from files that lock out %s', async (network) => {
    const folder = write(HBA(network));
    const asked = await run(folder);
    expect(asked.result).toMatchObject({
      verdict: 'inconclusive',
      questions: [
        {
          text: expect.stringContaining('does not admit web') as string,
          at: ['db2.yml:46', 'db3.yml:46'],
          fix: { manual: 'docs/reference/rules.md#hba-application' },
        },
      ],
    });
    answer(folder, asked, 'If not');
    expect((await run(folder)).result).toMatchObject({ verdict: 'pass', accepted: [{ name: 'hba-application' }] });
  });

  it('is not asked about lists that admit only the other nodes', async () => {
    const admitPeers: Change = (text, file) => {
      const peers = [1, 2, 3].filter((n) => file !== `db${n}.yml`);
      const lines = peers.map((n) => `$1host shop web 192.0.2.1${n}/32 md5\n`).join('');
      return text.replace(/^( +- )host all all 192.*\n/m, `$1host all postgres 192.0.2.0/24 md5\n${lines}`);
    };
    expect((await run(write(admitPeers))).result.verdict).toBe('pass');
  });
});

describe('what a run has not tested', () => {
  const CONSUL = replace(/etcd3:\n +hosts: .*/g, 'consul:\n  host: 127.0.0.1:8500\n  register_service: true');

  it('stands below a pass with its line', async () => {
    const { result, screen, text } = await run(write(DELAY));
    expect(result).toMatchObject({ verdict: 'pass', notTested: [{ at: ['db3.yml:43'] }] });
    expect(text).toMatch(/Not tested .*\(db3.yml:43\)\. Report/);
    expect(countLines(screen), screen).toBeLessThanOrEqual(12);
  });

  it('has a weakness in another failure only if that misses a limit of the user', async () => {
    const folder = write(drop('failsafe_mode'));
    expect((await run(folder, { rpoMs: 0 })).result.notTested).toBeUndefined();
    const { result, text } = await run(folder);
    expect(result).toMatchObject({
      verdict: 'pass',
      notTested: [
        {
          at: inEachFile(18),
          risk: {
            fix: { set: ['failsafe_mode=on'] },
            command: 'patroni-chaos run etcd-quorum-loss --config . --rto 45s --rpo 0',
          },
        },
      ],
    });
    expect(text).toContain(': patroni-chaos audit . --rto 45s --rpo 0 Report');
  });

  it('gives the size of a hang, its fix and the command that tests it', async () => {
    const { result } = await run(write(NO_SHUTDOWN), LIMITS, 'postmaster-kill');
    const edits = [{ of: 'proxy', port: 'write', option: 'on-marked-down', value: 'shutdown-sessions' }];
    const command = 'patroni-chaos run leader-kill --config . --rto 45s --rpo 0';
    expect(result).toMatchObject({
      notTested: [
        {
          text: expect.stringContaining('30 min') as string,
          at: ['haproxy.cfg:16'],
          risk: { fix: { edits }, command },
        },
      ],
    });
  });

  it('says that an RPO of 0 holds for one failure only, without strict mode', async () => {
    const folder = write(drop('strict'));
    expect((await run(folder)).result).toMatchObject({ verdict: 'pass', notTested: [{ at: inEachFile(18) }] });
    expect((await run(folder, { rtoMs: 45_000 })).result.notTested).toBeUndefined();
  });

  it('is not what the run has just shown', async () => {
    const scenario = await prepare(write(drop('failsafe_mode')), {}, 'etcd-quorum-loss');
    const untilHeal = FLAWLESS.filter(({ kind, t }) => kind !== 'write' || t < AT.killed || t > AT.healed + 1000);
    const weakness = [{ text: 'Writes stop while the DCS is down.' }];
    expect(judge(scenario, FLAWLESS).notTested).toMatchObject(weakness);
    const { seen, notTested } = judge(scenario, untilHeal);
    expect({ seen, notTested }).toMatchObject({ seen: weakness, notTested: undefined });
  });

  it.each<[object, string | undefined]>([
    [{ set: ['ttl=25,loop_wait=2,use_pg_rewind=on'] }, 'ttl=25'],
    [
      { set: ['check_timeline=on,postgresql.parameters.work_mem=8MB'] },
      'check_timeline=on and postgresql.parameters.work_mem=8MB',
    ],
    [{ replication: 'async' }, 'synchronous_mode=off and synchronous_mode_strict=off'],
    [{ set: ['ttl=20'] }, undefined],
  ])('is the files themselves after a pass with %j', async (options, lacking) => {
    const { text } = await run(write(), { rtoMs: 45_000, ...options });
    expect(text).toMatch(/^PASS/);
    expect(/they still lack (.*?)\. Change them/.exec(text)?.[1]).toBe(lacking);
  });

  it("has Consul's DNS beside a proxy, which is a question without that proxy or if it needs the DNS", async () => {
    const folder = write(CONSUL);
    expect((await run(folder)).result).toMatchObject({
      verdict: 'pass',
      notTested: [{ text: expect.stringContaining('primary.shop.service.consul') as string, at: inEachFile(14) }],
    });
    const asked = { verdict: 'inconclusive', questions: [{ ifSo: { line: 'register_service: measure without it' } }] };
    const proxy = join(folder, 'haproxy.cfg');
    writeFileSync(proxy, readFileSync(proxy, 'utf8').replace('192.0.2.13:', 'db3.shop.service.consul:'));
    expect((await run(folder)).result).toMatchObject(asked);
    rmSync(proxy);
    expect((await run(folder)).result).toMatchObject(asked);
  });
});

it('says before the run what the files decide, and nothing if they decide nothing', async () => {
  const describe = async (change?: Change) => describeForegone({ scenario: await prepare(write(change)) }, SCREEN);
  expect(await describe(ASYNCHRONOUS)).toMatch(/^leader-kill cannot pass with these files:\nCause[^]*\nTry /);
  expect(await describe(LOOPBACK)).toMatch(/^leader-kill cannot pass until .*\nQuestion /);
  expect(await describe(replace(/ttl: \d+/g, 'ttl: 60'))).toMatch(/^leader-kill will probably fail/);
  expect(await describe()).toBeUndefined();
});

it('only names a mistake before a run whose result has its fix', async () => {
  const scenario = await prepare(write(ASYNCHRONOUS));
  const named = await describeForegone({ scenario }, SCREEN, undefined, true);
  expect(named?.match(/^[A-Z]\w+/gm)).toEqual(['Cause']);
});

describe("the lines of a run's timers", () => {
  const readLines = async (options: object = {}) => {
    const { settingLines = {} } = (await prepare(write(), { ...LIMITS, ...options })).filesSay ?? {};
    const readLine = (place: string) => {
      const [, path = '', line] = /^(.*):(\d+)$/.exec(place) ?? [];
      return readFileSync(path, 'utf8').split('\n')[Number(line) - 1];
    };
    return (key: string) => settingLines[key]?.map(readLine);
  };

  it('are in its scenario, for each program', async () => {
    const lines = await readLines();
    expect(lines('loop_wait')?.[0]).toContain('loop_wait');
    expect(lines('HAProxy rise')).toEqual([expect.stringContaining('rise')]);
    expect(lines('PgBouncer server_login_retry')).toBeUndefined();
  });

  it('lack a line that --set overrules', async () => {
    const lines = await readLines({ set: ['haproxy_downinter=1s'] });
    expect([lines('HAProxy downinter'), lines('HAProxy fastinter')?.length]).toEqual([undefined, 1]);
  });
});

it('keeps the lines of a timer that Patroni replaces', async () => {
  const { filesSay } = await prepare(write(replace(/ttl: \d+/g, 'ttl: 2')));
  expect(filesSay?.settingLines?.['ttl']).toHaveLength(3);
});

it('blames pg_hba for a login through the socket that it has refused, in a cluster that formed', async () => {
  const folder = write(replace(/- local all all \w+/g, '- local all all peer'));
  const pooler =
    '[databases]\n* = host=/var/run/postgresql port=5432\n[pgbouncer]\nlisten_addr = *\nauth_file = /etc/u\n';
  writeFileSync(join(folder, 'pgbouncer.ini'), pooler);
  const proxy = join(folder, 'haproxy.cfg');
  writeFileSync(proxy, readFileSync(proxy, 'utf8').replaceAll(':5432', ':6432'));
  const scenario = await prepare(folder);
  const judgeStart = (text: string): RunResult => {
    const aborted = { id: 1, t: 9000, unc: 0, src: 'runner', code: 'NO_CLUSTER', message: '' };
    const noCluster = { primaries: [], problems: [{ node: 'patroni1', sign: 'no-way-in' as const, text }] };
    return judge(scenario, [{ ...aborted, kind: 'aborted', reason: 'error', noCluster }]);
  };
  const refused = judgeStart('Peer authentication failed for user "app"');
  expect(refused.headline).toContain('cluster formed');
  expect(listMistakes(refused)).toMatchObject([{ rule: 'hba-application' }]);
  expect(listFixes(refused)).toHaveLength(1);
  expect(listMistakes(judgeStart('connect ECONNREFUSED'))).toEqual([]);
});
