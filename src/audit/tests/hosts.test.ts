import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { assert, describe, expect, it } from 'vitest';
import { readHosts } from '../../deployment/sources/hosts/read-hosts.js';
import { importWithDefaults } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import { renderStack } from '../../deployment/sources/write-stack.js';
import { parseTimespan } from '../../core/systemd-timespan.js';
import { Audit } from '../audit.js';
import { planAudit } from '../plan/plan.js';
import { AuditStore } from '../twin/store.js';
import { program, sampleHosts, type HostsVariation } from '../../rules/testing/hosts.js';
import { fileCommandsOf } from '../testing/paste.js';
import { chooseAllFixes } from '../testing/static-audit.js';
import { all, drop, replace, SECRET } from '../../rules/testing/sample.js';

import * as fc from 'fast-check';

type Sample = Awaited<ReturnType<typeof sampleHosts>>;

async function auditOf({ hosts, directory }: Sample, cluster?: string, entry?: 'pgbouncer') {
  const imported = await importWithDefaults({ hosts: await readHosts(hosts, { cluster }), entry });
  const stack = await parseImported(imported, {});
  const plan = await planAudit({ stack, imported, running: imported.running }, {});
  const request = { ssh: ['db1'], seed: 1, startedAt: new Date().toISOString() };
  const store = await AuditStore.create(join(directory, 'out'), request);
  await store.storeTwin(stack);
  const result = await new Audit(chooseAllFixes(plan), request, store).write();
  const short = (text: string | null) => text?.replaceAll(new RegExp(`${directory}/db\\d`, 'g'), '');
  return {
    ...{ result, plan, stack, store, imported },
    warnings: result.warnings

      .map(({ rule, at }) => `${rule} ${short(at)}`),
    notes: (stack.changes ?? []).map(({ at, was, why }) => short(`${at} ${was}: ${why}`)).join('\n'),
    commands: result.runbook?.steps.flatMap(({ commands }) => commands) ?? [],
  };
}

const audit = async (variation?: HostsVariation) => auditOf(await sampleHosts(variation));
const NO_WATCHDOG = all(replace('mode: required', 'mode: off'), drop('synchronous_mode'));
const rules = (warnings: string[]) => warnings.map((one) => one.split(' ')[0]);

describe('the hosts of a sound cluster', () => {
  it('leave no warning, and settle the assumptions', async () => {
    const { warnings, notes, stack, imported, plan } = await audit();
    expect(warnings).toEqual([]);
    expect(notes.split('\n').filter((line) => line.includes('assumed'))).toEqual([
      expect.stringMatching(/etcd's heartbeat.*no etcd runs on the named hosts$/),
    ]);
    expect(imported.running).toEqual({ patroni: '4.1.5', postgresql: '17.2', haproxy: '3.2.9' });
    expect(stack.layout?.nodes['patroni2']).toMatchObject({
      unit: { restart: 'on-failure', killMode: 'process', stopTimeoutMs: 30_000, startsAtBoot: true },
      watchdog: { device: 'usable' },
    });
    expect(plan.drills.map(({ name }) => name)).toContain('patroni-kill');
  });

  it('give no secret to any file', async () => {
    const { store, imported, commands } = await audit({
      change: all(
        NO_WATCHDOG,
        drop('failsafe'),
        replace(' on-marked-down shutdown-sessions', `\n    stats auth a:${SECRET}`),
      ),
      unit: { Restart: 'no' },
      files: { 'pg_hba.conf': `host all,replication all all ldap ldapbindpasswd=${SECRET}\nlocal all all peer` },
      programs: (usual) =>
        usual.map((one) => ({ ...one, environment: { ...one.environment, PATRONI_RESTAPI_PASSWORD: SECRET } })),
    });
    const texts = readdirSync(store.path).map((name) => readFileSync(join(store.path, name), 'utf8'));
    expect(commands.join()).toMatch(/Restart=on-failure.*shutdown-sessions|shutdown-sessions.*Restart=on-failure/s);
    expect([...texts, renderStack(imported, '')].join()).not.toContain(SECRET);
  });
});

it('names the file on each host that a tool writes', async () => {
  const change = all(replace(' on-marked-down shutdown-sessions', ''), (text) => `# Ansible managed\n${text}`);
  const { result } = await audit({ change });
  expect(JSON.stringify(result.runbook)).toMatch(/Ansible writes db1:\S+\.cfg, db2:\S+\.cfg and db3:\S+\.cfg\./);
});

describe('a unit', () => {
  it.each<[string, HostsVariation, string[]]>([
    ['Restart=no beside a watchdog', { unit: { Restart: 'no' } }, []],
    ['Restart=no', { unit: { Restart: 'no' }, change: NO_WATCHDOG }, ['unit-no-restart', 'no-watchdog']],
    ['a late restart', { unit: { RestartUSec: '1min' }, change: NO_WATCHDOG }, ['unit-no-restart', 'no-watchdog']],
    [
      'Restart=no, KillMode=mixed',
      { unit: { Restart: 'no', KillMode: 'mixed' }, change: NO_WATCHDOG },
      ['no-watchdog'],
    ],
    ['the default KillMode', { unit: { KillMode: 'control-group' } }, ['unit-kill-mode']],
    ['5 s to stop', { unit: { TimeoutStopUSec: '5s' } }, ['unit-stop-timeout']],
    ['no limit to stop', { unit: { TimeoutStopUSec: 'infinity' } }, []],
    ['no link for the boot', { unit: { UnitFileState: 'disabled' } }, ['unit-not-enabled']],
    ['another unit that wants it', { unit: { UnitFileState: 'disabled', WantedBy: 'db.target' } }, []],
    ['a device that is denied', { files: { 'bin/runuser': '#!/bin/sh\nexit 1' } }, ['watchdog-device']],
    ['a device in the default mode', { change: drop('mode: required') }, []],
  ])('with %s', async (_name, variation, expected) => {
    const { warnings, result } = await audit(variation);
    expect(rules(warnings)).toEqual(expected);
    expect(result.runbook?.fixes.filter(({ leftOut }) => leftOut) ?? []).toEqual([]);
  });

  it.each([
    [{ ExecStartPre: '{ path=/bin/sleep ; argv[]=/bin/sleep 45 ; ignore_errors=no ; pid=0 }' }, 'unit-no-restart'],
    [{ RestartPreventExitStatus: '1 KILL' }, 'unit-no-restart'],
    [{ Requires: 'system.slice etcd.service sysinit.target' }, 'unit-tied'],
  ])('for which systemd shows %j gets the warning %s', async (unit, rule) => {
    expect(rules((await audit({ unit, change: NO_WATCHDOG })).warnings)).toContain(rule);
  });

  it('that leaves two primaries fails the audit, and gets a drop-in with a check', async () => {
    const { warnings, result, commands } = await audit({ unit: { Restart: 'no' }, change: NO_WATCHDOG });
    expect([result.verdict, warnings[0]]).toEqual(['fail', 'unit-no-restart db1:/patroni.service:4']);
    expect(commands.find((one) => one.includes('note unit.db3'))).toMatch(
      /prints Restart=no db3 .*\nadd_drop_in db3 \/etc\/systemd\/system\/patroni@shop.service.d\/.* Restart=on-failure.*\nprints Restart=on-failure db3/s,
    );
  });

  it('is assumed where another supervisor runs Patroni', async () => {
    const { notes, plan } = await audit({ programs: (usual) => usual.map(({ unit: _unit, ...one }) => one) });
    expect(notes).toMatch(/supervisor: assumed: .*db1: Patroni is not the main process/);
    expect(plan.drills.map(({ name }) => name)).toContain('patroni-kill');
  });

  it('has times that add up', async () => {
    const span = fc.tuple(fc.nat(23), fc.nat(59), fc.nat(59), fc.nat(999));
    await fc.assert(
      fc.property(
        span,
        ([h, min, s, ms]) => parseTimespan(`${h}h ${min}min ${s}s ${ms}ms`) === ((h * 60 + min) * 60 + s) * 1000 + ms,
      ),
      { seed: 1 },
    );
    expect(['infinity', '', '3 parsecs', '1.500000s'].map(parseTimespan)).toEqual([
      undefined,
      undefined,
      undefined,
      1500,
    ]);
  });
});

it('edits no generated file on a host, and presents a client certificate there', async () => {
  const tls =
    'restapi:\n  certfile: /tls/a.crt\n  keyfile: /tls/a.key\n  cafile: /tls/ca.crt\n  verify_client: required';
  const change = all(NO_WATCHDOG, replace('restapi:', tls), replace('/primary', '/health'));
  const { result, commands } = await audit({ change: all(change, replace(/^/g, '# Managed by Puppet\n')) });
  expect(commands.join('\n')).toMatch(/\/patroni \/tls\/a.crt \/tls\/a.key[^]*PATRONI_CTL_KEYFILE=.* pause --wait/);
  expect(commands.join('\n')).not.toMatch(/\breplace /);
  expect(result.runbook?.steps.map(({ text }) => text).join()).toMatch(
    /of Puppet, without running it: for `mode: required` under watchdog.*, in db1:.*Pause.*of Puppet, without running it: for `option/,
  );
});

it('asks for no softdog where it cannot be loaded', async () => {
  const change = replace('mode: required', 'mode: automatic\n  device: /nowhere/watchdog');
  const { result, commands } = await audit({ change, files: { 'bin/modprobe': '#!/bin/sh\nexit 1' } });
  expect(result.warnings[0]?.text).toContain('there is no device on db1, db2 and db3');
  expect([commands, result.runbook?.fixes[0]?.leftOut]).toEqual([[], 'you have to make it by hand']);
});

it("goes by PostgreSQL's own pg_hba, with its includes", async () => {
  const { warnings } = await audit({
    files: {
      'pg_hba.conf':
        'include_if_exists none.conf\ninclude_dir rules\nlocal all all peer\nhost all,replication all \\\n all md5',
      'rules/1.conf': '# Closed for now.\nhost replication all 192.0.2.0/24 reject',
    },
  });
  expect(warnings).toEqual(['hba-replication db2:/rules/1.conf:2']);
});

it("lets a process's variables win over its directory of files", async () => {
  const environment = { PATRONI_POSTGRESQL_LISTEN: '127.0.0.1:5432' };
  const { warnings } = await audit({
    files: { 'z.yaml': 'watchdog:\n  mode: off' },
    programs: (usual, host) =>
      usual.map((one) =>
        one.name === 'patroni' && host === 'db2' ? { ...one, environment, argv: ['patroni', '.'] } : one,
      ),
  });
  expect(warnings).toEqual(['postgres-listen db2:environment of Patroni', 'no-watchdog db2:/z.yaml:2']);
});

it('runs the flags of an etcd on the hosts, as one cluster of the members that it lists', async () => {
  const urls = (flag: string, port: number) => `--${flag}-urls=http://192.0.2.21:${port}`;
  const flags = [urls('listen-client', 2379), urls('advertise-client', 2379), urls('listen-peer', 2380), '--of-4.0'];
  const { warnings, stack } = await audit({
    programs: (usual, host, root) => [
      ...usual,
      ...(host === 'db1' ? [program(root, 'etcd', ['etcd', ...flags], 2379)] : []),
    ],
  });
  expect(rules(warnings)).toEqual(['etcd-never-compacts']);
  const files = stack.programs?.flatMap(({ program, file }) => (program === 'etcd' ? file : []));
  expect(files).toEqual(
    [1, 2, 3].map((n) => expect.stringMatching(`client-urls=http://dcs${n}[^]*member3=`) as string),
  );
});

it("counts the DCS's own members, and takes etcd's timers from its command line", async () => {
  const etcd = (root: string) =>
    program(root, 'etcd', ['etcd', '--election-timeout=5000', '--heartbeat-interval', '250'], 2379);
  const { warnings, stack } = await audit({
    dcsMembers: ['21', '22'],
    programs: (usual, _host, root) => [...usual, etcd(root)],
  });
  expect(rules(warnings)).toEqual(['small-dcs', 'dcs-address']);
  expect(stack.settings).toMatchObject({ etcdElectionMs: 5000, etcdHeartbeatMs: 250 });
});

it('says what it could not read, and what is possibly not in force', async () => {
  const { hosts, directory } = await sampleHosts({
    programs: (usual, host) =>
      usual.filter(({ name }) => name === 'patroni' || (name === 'postmaster' && host === 'db1')),
  });
  utimesSync(join(directory, 'db2/patroni.yml'), 4e9, 4e9);
  const { notes } = await auditOf({ hosts: hosts.slice(0, 2), directory });
  expect(notes).toMatch(/^db2:\/patroni.yml the whole file: .*possibly not in force/m);
  expect(notes).toMatch(/other nodes' files: .*no named host runs the Patroni of db3$/m);
  expect(notes).toMatch(/client route: .*no HAProxy on the named hosts/m);
  expect(notes).toMatch(/pg_hba in force: .*db2: PostgreSQL does not run/);
});

it('leaves out an HAProxy that only leads to another service of the same hosts', async () => {
  const { notes, stack } = await audit({
    files: { 'haproxy.cfg': 'listen etcd\n  bind *:2378\n  server db1 192.0.2.11:2379' },
  });
  expect(notes).toContain('the HAProxy on db1 leads to no member');
  expect(stack.haproxy).toBeUndefined();
});

it("reads PgBouncer's includes, and gives each host its own file", async () => {
  const sample = await sampleHosts({
    files: {
      'pool.ini': '[databases]\n%include ROOT/databases.ini\n[pgbouncer]\npool_mode = transaction',
      'databases.ini': 'shop = host=127.0.0.1',
    },
    programs: (usual, _host, root) => [
      ...usual,
      program(root, 'pgbouncer', ['pgbouncer', '-u', 'postgres', 'pool.ini'], 6432),
    ],
  });
  writeFileSync(join(sample.directory, 'db3/databases.ini'), '; Another one.\nshop = host=192.0.2.11');
  const { stack } = await auditOf(sample, undefined, 'pgbouncer');
  expect(stack.settings).toMatchObject({ pgbouncerPoolMode: 'transaction' });
  expect(
    stack.programs?.flatMap(({ host, file }) => file?.match(/host=\S+/)?.map((to) => `${host} ${to}`) ?? []),
  ).toEqual(['patroni1 host=127.0.0.1', 'patroni2 host=127.0.0.1', 'patroni3 host=patroni1.twin']);
});

it('takes the configuration that Patroni has saved where no REST API answers', async () => {
  const { notes, stack } = await audit({ hasRest: false, files: { 'patroni.dynamic.json': '{"ttl": 77}' } });
  expect(notes).toMatch(/REST API: assumed: .*no answer at port 8008/);
  expect(stack.settings.ttl).toBe(77);
});

it("finds it by data_dir where the postmaster's directory cannot be read", async () => {
  const { stack } = await audit({
    hasRest: false,
    change: replace('/var/lib/postgresql/data', 'ROOT/data'),
    files: { 'data/patroni.dynamic.json': '{"ttl": 77}' },
    programs: (usual) => usual.map((one) => (one.name === 'postmaster' ? { ...one, directory: '' } : one)),
  });
  expect(stack.settings.ttl).toBe(77);
});

describe('hosts with two clusters, and HAProxy in several files', () => {
  const variation: HostsVariation = {
    change: all(replace(/^listen writes[^]*/gm, ''), drop('failsafe')),
    files: {
      'other.yml': 'scope: blog\nname: one\nrestapi:\n  listen: 0.0.0.0:8009\npostgresql:\n  listen: 0.0.0.0:5433',
      ...Object.fromEntries(
        [
          ['blog', 5010, 5433, 8009],
          ['shop', 5000, 5432, 8008],
        ].map(([name, bind, port, check]) => [
          `conf.d/${name}.cfg`,
          [
            `listen ${name}`,
            `bind *:${bind}`,
            'option httpchk GET /primary',
            ...[1, 2, 3].map((node) => `server db${node} 192.0.2.1${node}:${port} check port ${check}`),
          ].join('\n  '),
        ]),
      ),
    },
    programs: (usual, _host, root) => [
      program(root, 'patroni', ['patroni', 'other.yml'], 8009),
      ...usual.map((one) => (one.name === 'haproxy' ? { ...one, argv: [...one.argv, '-f', 'conf.d'] } : one)),
    ],
  };

  it('need the name of one', async () => {
    const sample = await sampleHosts(variation);
    await expect(auditOf(sample)).rejects.toThrow('expected one cluster on the hosts, got blog, shop');
    await expect(auditOf(sample, 'shoq')).rejects.toThrow('expected a running Patroni of shoq');
  });

  it('get edits that work as they are printed, and only once', async () => {
    const sample = await sampleHosts(variation);
    const { directory } = sample;
    for (const host of ['db1', 'db2', 'db3'])
      for (const file of ['patroni.yml', 'conf.d/shop.cfg']) utimesSync(join(directory, host, file), 1e9, 1e9);
    const [link, real] = [join(directory, 'db2/patroni.yml'), join(directory, 'db2/real.yml')];
    renameSync(link, real);
    symlinkSync(real, link);
    chmodSync(real, 0o604);
    const old = readFileSync(real, 'utf8');
    const { warnings, notes, result } = await auditOf(sample, 'shop');
    expect(warnings).toContainEqual(expect.stringMatching(/^no-shutdown-sessions db1:\/conf.d\/shop.cfg:\d$/));
    expect(notes).toContain('db1:/conf.d/blog.cfg:1 listen blog: left out');
    mkdirSync(join(directory, 'bin'));
    writeFileSync(join(directory, 'bin/ssh'), '#!/bin/sh\n[ "$1" != -n ] || shift; shift; exec sh -c "$*"', {
      mode: 0o755,
    });
    const { runbook } = result;
    assert(runbook);
    const paste = (way: 'forth' | 'back') =>
      execFileSync('sh', {
        input: fileCommandsOf(runbook, way),
        env: { PATH: `${directory}/bin:${process.env['PATH']}` },
      });
    paste('forth');
    expect(() => paste('forth')).toThrow('STOPPED');
    expect(rules((await auditOf(sample, 'shop')).warnings)).toEqual(['no-failsafe']);
    expect(readFileSync(join(directory, 'db3/conf.d/shop.cfg'), 'utf8')).toContain('shutdown-sessions');
    expect(readFileSync(join(directory, 'db3/patroni.yml'), 'utf8')).toMatch(/^ {4}failsafe_mode: true$/m);
    const state = () => [readlinkSync(link), statSync(real).mode & 0o777, readFileSync(real, 'utf8') === old];
    expect(state()).toEqual([real, 0o604, false]);
    paste('back');
    expect(state()).toEqual([real, 0o604, true]);
    expect(readFileSync(join(directory, 'db3/conf.d/shop.cfg'), 'utf8')).not.toContain('shutdown-sessions');
    expect(readdirSync(directory, { recursive: true }).join()).not.toContain('.before-');
  });
});
