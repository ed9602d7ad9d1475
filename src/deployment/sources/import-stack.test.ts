import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sectionsOf } from '../../cluster/components/haproxy/config-file.js';
import { rewriteHaproxy } from '../programs/haproxy/file.js';
import { writeAndReadListeners } from '../../cluster/components/haproxy/listeners.js';
import { haproxySettings } from '../../cluster/topology/custom-haproxy.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { packageRoot } from '../../core/paths.js';
import { scenarioFrom } from '../../scenario/file/load.js';
import { importStack, type Sources } from './import-stack.js';

const sample = (name: string) => join(packageRoot(), 'src/deployment/sources/testing/samples', name);
const PROXIES = ['lab-b', 'lab-c', 'docker', 'autobase', 'pigsty', 'frontends'];

/** The scenario language has to accept what was imported. */
async function imported(sources: Sources) {
  const { stack, members } = await importStack(sources);
  const { scenario } = await scenarioFrom({
    name: 'imported',
    title: 'An imported stack',
    stack,
    expect: { leader: 'any', writeOutage: 'any' },
  });
  return { stack: scenario.stack, members, topology: await topologyOf(scenario.stack) };
}

describe('a haproxy.cfg of the user', () => {
  it('may have its check in `defaults`, an IPv6 address, and an ACL that names a list of users', async () => {
    const file = join(mkdtempSync(join(tmpdir(), 'import-')), 'haproxy.cfg');
    const lines = [
      'userlist admins',
      '  user dba insecure-password x',
      'defaults',
      '  mode tcp',
      '  option httpchk GET /primary',
      'listen primary',
      '  bind [fd00::10]:5000,10.0.0.9:5000',
      '  server a 10.0.0.1:5432 check port 8008',
      '  server b 10.0.0.2:5432 check port 8008',
      'listen stats',
      '  mode http',
      '  bind *:7000',
      '  acl known http_auth(admins)',
    ];
    writeFileSync(file, lines.join('\n'));
    const { haproxy = '', nodes } = (await importStack({ haproxy: file })).stack;
    expect(nodes).toBe(2);
    expect(haproxy).toContain('  bind *:5000\n');
    expect(haproxy).toMatch(/^userlist admins\n\ndefaults\n/);
  });

  it.each([
    ['lab-b', 2, [5000, 5001, 7001], 'OPTIONS /master', 'OPTIONS /health'],
    ['lab-c', 2, [5432, 5432, 7001], 'GET /master', 'GET /master'],
    ['docker', 3, [5000, 5001, 7001], 'HEAD /primary', 'HEAD /replica'],
    ['autobase', 3, [5000, 5001, 7001], 'OPTIONS /primary', 'OPTIONS /replica?lag=100MB'],
    ['pigsty', 2, [5433, 5434, 7000], 'OPTIONS /primary', 'OPTIONS /read-only'],
    ['frontends', 2, [5432, 5433, 7000], 'OPTIONS /', 'GET /replica'],
  ])('%s: its nodes, ports and checks', async (name, nodes, ports, write, read) => {
    const { stack, topology } = await imported({ haproxy: sample(`${name}.haproxy.cfg`) });
    const proxy = topology.services.find((service) => service.name === 'haproxy');
    expect(topology.services.filter(({ role }) => role === 'patroni')).toHaveLength(nodes);
    expect(Object.values(proxy?.ports ?? {}).map(({ container }) => container)).toEqual(ports);
    expect([stack.settings.haproxyRwCheck, stack.settings.haproxyRoCheck]).toEqual([write, read]);
  });

  it('keeps its times, with the defaults of HAProxy for those that it leaves out', async () => {
    const { settings } = (await imported({ haproxy: sample('frontends.haproxy.cfg') })).stack;
    expect(settings).toMatchObject({
      haproxyInter: '2000ms',
      haproxyFastinter: '2000ms',
      haproxyFall: 3,
      haproxyRwRise: 2,
      haproxyTimeoutCheck: '2000ms',
      haproxyTimeoutConnect: '5000ms',
      haproxyOnMarkedDown: '',
    });
  });

  it.each(PROXIES)('%s: each line is kept, or listed by itself or with its section', async (name) => {
    const { readUserText } = await import('../../core/user-text.js');
    const file = `${name}.haproxy.cfg`;
    const before = (await readUserText(sample(file), 'a file')).split('\n');
    const { stack, deployment } = await importStack({ haproxy: sample(file) });
    const { lineNumbers } = rewriteHaproxy(deployment.haproxy.instances[0]?.config.placed ?? expect.fail());
    const { haproxy = '', changes = [] } = stack;
    const after = sectionsOf(haproxy).flatMap(({ lines }) => lines);
    const fatesOf = (number: number) => changes.filter(({ at }) => at === `${file}:${number}`).map(({ why }) => why);
    const unlisted = sectionsOf(before.join('\n'))
      .filter(({ number }) => !fatesOf(number).some((why) => why.startsWith('left out')))
      .flatMap(({ lines }) => lines.filter(({ number }) => fatesOf(number).length === 0));
    expect(after.map(({ number, words }) => ({ number: lineNumbers[number - 1], words }))).toEqual(
      expect.arrayContaining(unlisted),
    );
    expect(haproxy).not.toMatch(/#|\n\n\n/);
    expect(haproxy).not.toMatch(/10\.\d+\.\d+\.\d+|172\.18|hunter2|\.internal|(?<!check-)ssl/);
    expect(JSON.stringify(changes)).not.toContain('hunter2');
  });

  it('leads writes and reads by the names that a run knows', async () => {
    const { haproxy = '' } = (await importStack({ haproxy: sample('frontends.haproxy.cfg') })).stack;
    const ways = writeAndReadListeners(sectionsOf(haproxy));
    expect([ways?.write.front.name, ways?.write.back.name]).toEqual(['postgres_rw', 'postgres_rw']);
    expect([ways?.read.front.name, ways?.read.back.name]).toEqual(['postgres_ro', 'postgres_ro']);
    expect(haproxy).toContain('if { nbsrv(postgres_rw) eq 0 }');
    expect(haproxy).toContain('server patroni1 patroni1:5432 resolvers docker init-addr none');
  });

  it('inherits the `defaults` that a section names, and those that these name', () => {
    const text = [
      'defaults base',
      '  timeout connect 3s',
      'defaults pg from base',
      '  option httpchk GET /primary',
      '  default-server inter 1s fall 2',
      'defaults web',
      '  timeout connect 9s',
      'listen primary from pg',
      '  bind *:5000',
      '  server a 10.0.0.1:5432 check port 8008',
    ].join('\n');
    expect(haproxySettings(text)).toMatchObject({ haproxyInter: '1s', haproxyFall: 2, haproxyTimeoutConnect: '3s' });
  });

  it('is refused if it leads to two clusters', async () => {
    const listen = (name: string, port: number) =>
      `listen ${name}\n  bind *:${port}\n  option httpchk GET /primary\n  server ${name}-1 ${name}-1:5432 check\n`;
    const file = join(mkdtempSync(join(tmpdir(), 'import-')), 'haproxy.cfg');
    writeFileSync(file, listen('shop', 5000) + listen('crm', 5010));
    await expect(importStack({ haproxy: file })).rejects.toMatchObject({
      ...{ code: 'TWO_CLUSTERS', exitCode: 64 },
      message: `${file}:5: expected one cluster, got two: listen shop (shop-1), listen crm (crm-1)`,
    });
  });

  it('is refused if its servers have the same names in two clusters', async () => {
    const listen = (name: string, host: string) =>
      `listen ${name}\n  bind *:5000\n  option httpchk GET /primary\n  server pg1 ${host}:5432 check\n`;
    const file = join(mkdtempSync(join(tmpdir(), 'import-')), 'haproxy.cfg');
    writeFileSync(file, listen('shop', '10.0.0.1') + listen('crm', '10.0.1.1'));
    await expect(importStack({ haproxy: file })).rejects.toMatchObject({ code: 'TWO_CLUSTERS' });
    // One of them by its name in the DNS.
    writeFileSync(file, listen('shop', '10.0.0.1') + listen('crm', 'pg1.example'));
    await expect(importStack({ haproxy: file })).resolves.toMatchObject({ stack: { nodes: 1 } });
  });

  it('is refused if no check leads to the leader', async () => {
    const none = importStack({ haproxy: sample('lab-b.patroni.yml') });
    await expect(none).rejects.toThrow('expected a port whose health check only the leader passes, got none');
  });
});

describe('a patroni.yml of the user', () => {
  it('two nodes: settings, members of etcd, and no secret', async () => {
    const files = { patroni: sample('lab-b.patroni.yml'), haproxy: sample('lab-b.haproxy.cfg') };
    const { stack, members, topology } = await imported(files);
    expect(stack.settings).toMatchObject({
      ttl: 30,
      failsafeMode: true,
      synchronousModeStrict: true,
      primaryStartTimeout: 30,
      basebackupMaxRate: '100MB/s',
    });
    expect(stack.postgresql).toEqual({ max_connections: 2000, wal_log_hints: 'on' });
    expect(stack.tags?.['patroni1']).toEqual({ nofailover: false, noloadbalance: false, clonefrom: true });
    expect(members).toMatchObject([
      { name: 'pg1.example.com', host: '10.20.0.11', node: 'patroni1' },
      { name: 'pg2.example.com', host: '10.20.0.12', node: 'patroni2' },
    ]);
    expect(topology.services.map(({ name }) => name).join(' ')).toBe('etcd1 etcd2 etcd3 patroni1 patroni2 haproxy');
    expect(JSON.stringify(stack)).not.toMatch(/hunter/);
    expect(stack.changes).toContainEqual({
      at: 'lab-b.patroni.yml:29',
      was: 'shared_buffers',
      why: 'left out: the size of your machine',
      kind: 'sizing',
      routine: true,
    });
    expect(stack.changes).toContainEqual({
      at: 'lab-b.patroni.yml:56',
      was: 'postgresql.basebackup.checkpoint',
      why: 'left out: the stack has its own',
      kind: 'stand-in',
      routine: true,
    });
  });

  it('Spilo: what Patroni adjusts itself is adjusted, and said', async () => {
    const { stack } = await imported({ patroni: sample('spilo.patroni.yml') });
    expect(stack.settings).toMatchObject({ ttl: 20, loopWait: 1, retryTimeout: 9, basebackupMaxRate: '200MB/s' });
    expect(stack.postgresql).toMatchObject({
      wal_keep_size: '128MB',
      wal_level: 'replica',
      client_connection_check_interval: '500ms',
    });
    const reasons = (stack.changes ?? []).map(({ was, why }) => `${was} ${why}`).join('\n');
    expect(reasons).toContain('ttl: 15 changed: Patroni runs it as 20');
    expect(reasons).toContain('kubernetes changed: etcd in the place of Kubernetes');
    expect(reasons).toContain('shared_preload_libraries');
    const options = (stack.changes ?? []).filter(({ was }) => was.includes('basebackup.'));
    expect(options.map(({ at, was }) => `${at} ${was}`)).toEqual([
      'spilo.patroni.yml:28 postgresql.basebackup.checkpoint',
      'spilo.patroni.yml:30 postgresql.basebackup.no-sync',
    ]);
  });
});

it('takes the health check that ends a session of Consul, and lists what the stack has no setting for', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'import-')), 'patroni.yml');
  const lines = [
    'postgresql: {}',
    'consul:',
    '  host: 127.0.0.1:8500',
    '  checks: [serfHealth, disk]',
    '  token: secret',
    '  consistency: stale',
  ];
  writeFileSync(file, lines.join('\n'));
  const { stack, topology } = await imported({ patroni: file });
  expect([topology.name, stack.settings.consulChecks]).toEqual(['consul', 'serfHealth']);
  const ofConsul = (stack.changes ?? []).filter(({ was }) => was.startsWith('consul'));
  expect(ofConsul.map(({ at, was, why }) => `${at} ${was} ${why}`).toSorted()).toEqual([
    'patroni.yml:2 consul changed: the addresses of the containers',
    'patroni.yml:4 consul.checks left out: the stack has no check but serfHealth',
    'patroni.yml:5 consul.token left out: accounts and certificates',
    'patroni.yml:6 consul.consistency left out: the stack has no setting for it',
  ]);
});

it('takes the parameters of autovacuum, but not its memory', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'import-')), 'patroni.yml');
  const parameters = '{ autovacuum_naptime: 10s, autovacuum_work_mem: 8GB }';
  writeFileSync(file, `bootstrap: { dcs: { postgresql: { parameters: ${parameters} } } }\n`);
  expect((await imported({ patroni: file })).stack.postgresql).toEqual({
    max_connections: 100,
    autovacuum_naptime: '10s',
  });
});

it('synchronous_mode_strict without synchronous_mode is off, as Patroni takes it', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'import-')), 'patroni.yml');
  writeFileSync(file, 'name: a\nbootstrap: { dcs: { synchronous_mode: false, synchronous_mode_strict: true } }\n');
  const { stack } = await imported({ patroni: file });
  expect(stack.settings.synchronousModeStrict).toBe(false);
});
