import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Running } from '../../cluster/components/known-bugs/bug.js';
import { readInput, type InputOptions } from '../../deployment/input/input.js';
import { Knowledge } from '../findings/knowledge.js';
import { planAudit } from '../plan/plan.js';
import {
  above,
  all,
  drop,
  OBJECTIVES,
  replace,
  SECRET,
  writeCluster,
  type Change,
} from '../../rules/testing/sample.js';
import { auditStatically } from '../testing/static-audit.js';

/** Files whose meaning depends on a release, or on what they leave out. */

const lines = (...texts: string[]): string => texts.map((text) => `${text}\n`).join('');
const check = (...texts: string[]): Change =>
  replace(/ *option httpchk.*\n.*expect.*\n/g, lines(...texts), 'haproxy.cfg');
const healthcheck = (path: string, on = 'db.'): Change =>
  all(
    replace(/^defaults/gm, `healthcheck own\n  type httpchk GET ${path}\ndefaults`),
    replace(new RegExp(`server ${on} .*`, 'g'), '$& healthcheck own'),
  );
const branches = (condition: string): Change =>
  check(`.if ${condition}`, 'option httpchk GET /health', '.else', 'option httpchk GET /primary', '.endif');
const raw = (request: string, ...rest: string[]): Change =>
  all(
    check('option tcp-check', 'tcp-check connect port 8008', `tcp-check send ${request}`, ...rest),
    replace('check port 8008', 'check'),
  );
const get = (path: string): string => String.raw`"GET ${path} HTTP/1.0\r\n\r\n"`;
const OK = 'tcp-check expect string "200 OK"';
const LOGIN = above('hosts: ', `username: shop\n  password: ${SECRET}`);
const BY_ROLE = above('data_dir', "parameters_primary:\n    synchronous_commit: 'off'");
const MISPLACED_HBA = all(drop('pg_hba|- host|- local'), above('ttl', "pg_hba: ['host replication all all md5']"));
const WRONG = ['writes-to-replicas'];

type Row = [what: string, Change, Running, verdict: string, rules: string[]];

describe('a static audit', () => {
  it.for<Row>([
    ['a healthcheck section', all(check(), healthcheck('/primary')), { haproxy: '3.4.0' }, 'pass', []],
    ['one that overrules the proxy', healthcheck('/health'), { haproxy: '3.4.0' }, 'fail', WRONG],
    ['one that a server lacks', all(check(), healthcheck('/primary', 'db[12]')), {}, 'fail', WRONG],
    ['.if on a later release', branches('version_atleast(2.8)'), { haproxy: '3.2.0' }, 'fail', WRONG],
    ['.if on an earlier one', branches('version_atleast(2.8)'), { haproxy: '2.6.12' }, 'pass', []],
    ['a nested condition', branches('!(version_before(3.0) || 0) && 1'), { haproxy: '3.2.0' }, 'fail', WRONG],
    ['.if without a release', branches('version_before(2.8)'), {}, 'inconclusive', []],
    ['.if on a variable that is not given', branches('defined(TEST)'), {}, 'inconclusive', []],
    ['.if beside the way', above('maxconn 400', '.if feature(QUIC)\nnbthread 2\n.endif'), {}, 'pass', []],
    ['a tcp-check for the leader', raw(get('/primary'), OK), {}, 'pass', []],
    [
      'one in pieces',
      raw(
        String.raw`GET\ /primary\ HTTP/1.1\r\n`,
        String.raw`tcp-check send Cookie:\ ${SECRET}\r\n\r\n`,
        String.raw`tcp-check expect rstring ^HTTP/1\.[01]\ 200`,
      ),
      {},
      'pass',
      [],
    ],
    ['one for replicas', raw(get('/replica'), OK), {}, 'fail', WRONG],
    ['one that expects nothing', raw(get('/primary')), {}, 'fail', WRONG],
    ['one that no answer meets', raw(get('/primary'), 'tcp-check expect string "HTTP/1.1 200"'), {}, 'fail', WRONG],
    ['one that sends something else', raw(SECRET, OK), {}, 'inconclusive', []],
    ['a script', check('option external-check', 'external-check command /bin/x'), {}, 'inconclusive', []],
    ['an agent', replace('check port 8008', '$& agent-check agent-port 9'), {}, 'inconclusive', []],
    ['a login at etcd', LOGIN, { patroni: '4.0.10' }, 'pass', []],
    ['settings by role on 5.0', BY_ROLE, { patroni: '5.0.0' }, 'fail', ['asynchronous']],
    ['settings by role on 4.1', BY_ROLE, { patroni: '4.1.4' }, 'pass', ['ignored-settings']],
    [
      'a race backoff on 4.1',
      above('ttl', 'primary_race_backoff: 30'),
      { patroni: '4.1.4' },
      'pass',
      ['ignored-settings'],
    ],
    [
      'only a pg_hba that Patroni ignores',
      MISPLACED_HBA,
      {},
      'fail',
      ['hba-rewind', 'hba-replication', 'ignored-settings'],
    ],
    ['no dynamic configuration', replace(/^bootstrap:\n( .*\n)*/gm, ''), {}, 'inconclusive', ['late-watchdog']],
  ])('reads %s', async ([, change, running, verdict, rules]) => {
    const result = await auditStatically({ change }, { running });
    expect([result.verdict, result.warnings.map(({ rule }) => rule)]).toEqual([verdict, rules]);
    expect(JSON.stringify(result)).not.toContain(SECRET);
  });

  it.for<[string, Change, Running, boolean]>([
    ['etcd-login-required', LOGIN, { patroni: '4.0.7' }, true],
    ['etcd-login-required', LOGIN, { patroni: '4.0.7', etcd: '3.5.28' }, true],
    ['etcd-login-required', LOGIN, { patroni: '4.0.7', etcd: '3.6.8' }, false],
    ['etcd-login-required', all(), { patroni: '4.0.7', etcd: '3.6.9' }, false],
    ['failsafe-not-triggered', all(), { patroni: '4.0.6' }, true],
    ['failsafe-not-triggered', all(), { patroni: '4.0.7' }, false],
    ['failsafe-not-triggered', drop('failsafe_mode'), { patroni: '4.0.6' }, false],
  ])('knows the bug %s (%#)', async ([id, change, running, isWarned]) => {
    const { warnings } = await auditStatically({ change }, { running });
    expect(warnings.some(({ rule }) => rule === `known-bug-${id}`)).toBe(isWarned);
  });

  it('calls a release newer than the tables, and asserts no bug of it', async () => {
    const { limits } = await auditStatically({}, { running: { patroni: '5.0.0', haproxy: '3.4.9' } });
    expect(limits.filter((text) => text.includes('newer than our tables'))).toEqual([
      expect.stringContaining('Patroni 5.0.0'),
    ]);
    expect(limits.join()).not.toContain('has a known bug');
  });

  it('points to parameters_primary, and patches no parameter that it overrules', async () => {
    const { warnings, remedies } = await auditStatically({ change: BY_ROLE }, { running: { patroni: '5.0.0' } });
    expect(warnings[0]?.fix?.changes.join()).toContain('in parameters_primary');
    expect([remedies.patchCommand, remedies.editConfig]).toEqual([null, null]);
  });

  it.for<[Change, Running, string]>([
    [healthcheck('/primary'), { haproxy: '3.0.11' }, 'haproxy.cfg:5:1: expected HAProxy 3.4 or later'],
    [replace('check port 8008', '$& healthcheck none'), {}, 'haproxy.cfg:17:1: expected a section healthcheck none'],
  ])('refuses a healthcheck with which HAProxy does not start (%#)', async ([change, running, message]) => {
    await expect(auditStatically({ change }, { running })).rejects.toThrow(message);
  });
});

function filesWith(change: Change, running: Running): InputOptions & { directory: string } {
  const directory = mkdtempSync(join(tmpdir(), 'releases-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return { ...writeCluster(directory, { change }), running, directory };
}

it.for<[string, Change, string[]]>([
  ['a healthcheck section', healthcheck('/health'), ['option httpchk GET /health']],
  ['.if', branches('version_atleast(3.4)'), ['option httpchk GET /health']],
  [
    'a tcp-check',
    raw(String.raw`"GET /replica HTTP/1.0\r\nCookie: ${SECRET}\r\n\r\n"`, OK),
    ['option tcp-check', 'tcp-check connect port 8008', `tcp-check send ${get('/replica')}`, OK],
  ],
])("gives the twin's older HAProxy the check of %s", async ([, change, expected]) => {
  const { stack } = await readInput(filesWith(change, { haproxy: '3.4.0' }));
  const found = stack.haproxy?.split('\n').filter((line) => /chk|-check|healthcheck|^\s*\./.test(line));
  expect(found?.map((line) => line.trim())).toEqual(expected);
});

it.for<[string, Change]>([
  ['a healthcheck section', healthcheck('/health')],
  ['the branch that is taken', branches('version_atleast(3.4)')],
  ['a tcp-check', raw(get('/replica'), OK)],
  ['a tcp-check that expects nothing', raw(get('/primary'))],
])('patches the check in %s', async ([, change]) => {
  const files = filesWith(change, { haproxy: '3.4.0' });
  const audit = async (): ReturnType<Knowledge['conclude']> =>
    new Knowledge(await planAudit(await readInput(files), OBJECTIVES)).conclude('audit.patch');
  execFileSync('patch', ['--binary', '-p1', '-d', files.directory], { input: (await audit()).patch ?? '' });
  expect((await audit()).warnings).toEqual([]);
});
