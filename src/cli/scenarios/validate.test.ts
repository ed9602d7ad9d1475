import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { validateAsRun, validateCommand } from './validate.js';

describe('validate', () => {
  it('says of a right one that it is', async () => {
    expect(await validateCommand({ files: ['leader-kill'] })).toEqual({
      exitCode: 0,
      stdout: 'leader-kill: ok, The leader dies\n',
    });
  });

  it('selects scenarios as run does, and takes its other options', async () => {
    const { exitCode, stdout } = await validateAsRun([], { tag: 'core', out: 'reports', seed: 1, json: false });
    expect([exitCode, stdout.match(/: ok, /g)?.length]).toEqual([0, 4]);
  });

  it('tells the errors of every file and goes on', async () => {
    const file = join(await mkdtemp(join(tmpdir(), 'validate-')), 'bad.yaml');
    await writeFile(file, 'name: bad\nsteady: 5\nexpect: { leader: stays, writeOutage: none }\n');
    expect(await validateCommand({ files: [file, 'nope.yaml', 'steady'] })).toEqual({
      exitCode: 64,
      stdout: [
        `${file}:2:9: expected a length of time with its unit: 500ms, 30s, 2min, got 5`,
        'expected the name of a scenario or the path of a .yaml file, got nope.yaml: there is no such file',
        '  Run `patroni-chaos list --all` to see all scenarios.',
        'steady: ok, Nothing happens',
        '',
      ].join('\n'),
    });
  });
});

describe('a setting without effect', () => {
  const validate = async (text: string) => {
    const file = join(await mkdtemp(join(tmpdir(), 'validate-')), 'a.yaml');
    await writeFile(file, text);
    return validateCommand({ files: [file] });
  };

  it.each([
    ['tags: { patroni1: { no_failover: true } }', 'did you mean nofailover?'],
    ['tags: { patroni1: { nosync: "false" } }', 'as true'],
    ['tags: { patroni1: { replicatefrom: db2 } }', '(patroni2 or patroni3), got db2'],
    ['patroni: { postgresql: { max_connections: 200 } }', 'belongs below stack.postgresql'],
    ['tags: { patroni1: { failover_priority: never } }', 'expected a whole number'],
    ['tags: { patroni1: { sync_priority: 2 } }', 'needs Patroni 4.1'],
    ['patroni: { postgresql: { watchdog: { mode: required } } }', 'write stack.watchdog'],
    ['patroni: { postgresql: { auto_explain.log_analyze: true } }', 'belongs below stack.postgresql'],
    ['patroni: { postgresql: { recovery_conf: { use_slots: true } } }', 'belongs below stack.patroni.postgresql'],
    ['local: { patroni1: { recovery_conf: { recovery_min_aply_delay: 1h } } }', 'mean recovery_min_apply_delay?'],
    ['patroni: { wal_level: logical }', 'belongs below stack.postgresql'],
    ['patroni: { use_pg_rewind: false }', 'belongs below stack.patroni.postgresql'],
    ['patroni: { watchdog: { mode: required } }', 'write stack.watchdog'],
    ['patroni: { standby_cluster: { port: 1 } }', 'the topology standby-cluster has'],
    ['patroni: { recovery_min_apply_delay: 1h }', 'stack.local.NODE.recovery_conf'],
  ])('is a warning at its line: %s', async (line, warning) => {
    const { exitCode, stdout } = await validate(
      `name: a\ntitle: A\nexpect: { leader: any, writeOutage: any }\nstack:\n  ${line}\n`,
    );
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^\S+:5:\d+: warning: .*\n.*: ok, A\n$/);
    expect(stdout).toContain(warning);
  });

  it.each(['nodes: 2', 'tags: { patroni1: { nosync: true } }'])('is not found in the stack file %s', async (text) => {
    expect((await validate(text)).stdout).toMatch(/^\S+: ok, a stack file\n$/);
  });

  it('is found in a stack file too, where a label is none', async () => {
    const { stdout } = await validate('topology: haproxy\ntags: { patroni1: { zone: a, nosynk: true } }');
    expect(stdout).toMatch(/^\S+:2:30: warning: nosynk .*\n.*: ok, a stack file\n$/);
  });
});

it('checks a scenario on the cluster that the options choose', async () => {
  const files = ['leader-kill'];
  const { exitCode, stdout } = await validateCommand({ files, set: ['synchronous_mode=quorum'], suite: 'bookworm' });
  expect([exitCode, stdout]).toEqual([64, expect.stringMatching(/^--set: .*quorum/)]);
  expect((await validateCommand({ files, set: ['synchronous_mode=quorum'] })).exitCode).toBe(0);
});

it('warns of a PostgreSQL that the chosen Patroni does not support', async () => {
  const { stdout } = await validateCommand({ files: ['leader-kill'], versions: { patroni: 'bookworm' } });
  expect(stdout).toContain('leader-kill: warning: Patroni 3.0.2 does not support PostgreSQL 17');
});

it('warns that a release is unchecked where there is no engine', async () => {
  const { stdout } = await validateCommand({ files: ['leader-kill'], versions: { patroni: '3.9.9' } });
  expect(stdout).toContain('leader-kill: warning: it is not known whether patroni 3.9.9 exists');
});
