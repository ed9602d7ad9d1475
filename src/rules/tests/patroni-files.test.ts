import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { readCustomConf } from '../../deployment/programs/patroni/postgres-files.js';
import { openDeployedFiles } from '../../cluster/source/file-system.js';
import { Findings } from '../../cluster/source/section.js';
import type { Launch } from '../../cluster/source/source.js';
import type { Slot } from '../../cluster/state/reading.js';
import { readHosts } from '../../deployment/sources/hosts/read-hosts.js';
import { importWithDefaults, type Sources } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import { warningsOf } from '../weigh/configuration.js';
import { sampleHosts, type HostsVariation } from '../testing/hosts.js';
import { above, all, drop, OBJECTIVES, replace, sampleText, writeCluster, type Change } from '../testing/sample.js';
import { listUntestedParts } from '../weigh/untested.js';

/** Each warning, with ! if it rules an objective out and ? if it would by an assumption; then each untested part. */
async function summarise(sources: Sources): Promise<string> {
  const imported = await importWithDefaults(sources);
  const input = { stack: await parseImported(imported, {}), imported, running: imported.running };
  const warnings = (await warningsOf(input, OBJECTIVES)).filter(
    ({ isGuess, about }) => !isGuess && !about.startsWith('known-bug'),
  );
  return [
    ...warnings.map(({ about, rulesOut, restsOn }) => about + (rulesOut ? (restsOn ? '?' : '!') : '')),
    ...new Set(listUntestedParts(input).map(({ name, affects }) => `${name}:${affects}`)),
  ].join(' ');
}

type Texts = Record<string, string>;

const local = (line: string, ...files: string[]): Change => above('data_dir', line, ...files);
const parameter = (line: string): Change => above('wal_log_hints', line);
const NO_LIST = drop('pg_hba|- local|- host');
const NO_PASSWORD = all(replace(/(username: postgres\n).*\n/g, '$1'), local('use_unix_socket: true'));
const OWN_METHOD = all(local('create_replica_methods: [own]'), local('own: { command: /copy }'));
const CLIENTS = 'host all all all md5\nhost replication all 127.0.0.1/32 md5\n';

it.each<[string, Change, string, Texts?]>([
  ['no mistake', all(), ''],
  ['pre_promote on one node', local('pre_promote: /fence', 'db3.yml'), 'pre_promote:promotion'],
  ['before_stop', above('use_pg_rewind', 'before_stop: /drain'), 'before_stop:promotion'],
  ['a callback', local('callbacks: { on_role_change: /notify }'), 'callbacks:way'],
  ['a callback at a reload', local('callbacks: { on_reload: /notify }'), ''],
  ['read-only sessions', parameter('default_transaction_read_only: on'), 'default_transaction_read_only:promotion'],
  ['writable sessions', parameter('default_transaction_read_only: off'), ''],
  ['a method that no failover uses', OWN_METHOD, ''],
  [
    'one that it may use',
    all(OWN_METHOD, local('remove_data_directory_on_rewind_failure: true')),
    'create_replica_methods:rejoin',
  ],
  ['a missing custom_conf', local('custom_conf: base.conf'), 'custom_conf:settings'],
  [
    'an include of custom_conf',
    local('custom_conf: base.conf'),
    'asynchronous!',
    { 'base.conf': "include 'more.conf'", 'more.conf': 'Synchronous_Commit = off # quick' },
  ],
  [
    'an overruled custom_conf',
    all(local('custom_conf: base.conf'), parameter('fsync: on')),
    '',
    { 'base.conf': 'fsync off' },
  ],
  [
    'an unknown standby',
    all(drop('synchronous_mode'), parameter('synchronous_standby_names: far')),
    'no-spare-standby! asynchronous! synchronous_standby_names:cluster',
  ],
  [
    'a differing bootstrap.dcs',
    drop('synchronous_mode', 'db1.yml'),
    'asynchronous? bootstrap-differs bootstrap.dcs:cluster',
  ],
  ['no DCS', drop('etcd3|hosts:'), 'dcs:dcs'],
  ['a DCS login on one node', above('hosts:', 'password: a', 'db2.yml'), 'dcs-login:dcs'],
  ['an sslmode without ssl', above('username: repl', 'sslmode: require'), 'sslmode:promotion'],
  ['no password for pg_rewind', NO_PASSWORD, 'password:rejoin'],
  ['no need for it', all(NO_PASSWORD, above('- local', '- host all postgres all trust')), ''],
  ['tags below an unknown key', above('ttl:', 'nodes: [{ tags: { nosync: true } }]'), 'ignored-settings'],
  ['labels below one', above('ttl:', 'owner: { team: sales }'), ''],
  ['no line for replicas', drop('replication repl 192'), 'hba-replication!'],
  ['none for one, in strict mode', drop('repl 192.0.2.13'), 'hba-replication!'],
  ['none for one, without it', drop('repl 192.0.2.13|mode_strict'), 'hba-replication not-strict'],
  ['an invalid line', above('- local', '- host all'), 'hba-invalid!'],
  ['a wrong password', replace(/(username: repl\n *password:).*/g, '$1 other', 'db2.yml'), 'logins-differ!'],
  ['a wrong address', replace('12:5432', '11:5432', 'db2.yml'), 'postgres-address!'],
  ['a pg_hba.conf', NO_LIST, 'hba-replication!', { 'pg_hba.conf': CLIENTS }],
  ['one that Patroni overwrites', all(), '', { 'pg_hba.conf': CLIENTS }],
  [
    'one beside a misplaced list',
    all(NO_LIST, above('watchdog:', 'pg_hba: [local all all peer]')),
    'ignored-settings',
    { 'pg_hba.conf': `${CLIENTS}host replication \\\n all all md5` },
  ],
  ['an hba_file', parameter('hba_file: access.conf'), 'hba-replication!', { 'access.conf': CLIENTS }],
  [
    'a unit',
    all(),
    'unit-kill-mode',
    { 'patroni.service': '[Service]\nExecStart=/bin/patroni /p.yml\nRestart=always' },
  ],
])('files with %s', async (_name, change, expected, texts = {}) => {
  const directory = mkdtempSync(join(tmpdir(), 'patroni-files-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const { patroni } = writeCluster(directory, { change });
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(directory, name), text);
  const given = Object.keys(texts).flatMap((name) => (/hba|service/.test(name) ? join(directory, name) : []));
  expect(await summarise({ patroni: [...patroni, ...given] })).toBe(expected);
});

it.each<[string, Change, string]>([
  ['no mistake', all(), ''],
  ['an unknown mode', replace('synchronous_mode: true', 'synchronous_mode: {{ mode }}'), 'synchronous_mode:cluster'],
  ['an unknown timer', replace(/ttl: \d+/g, 'ttl: {{ lease }}'), 'ttl:cluster'],
  ['an unknown size', replace(/(max_slot_wal_keep_size:).*/g, '$1 {{ disk }}GB'), ''],
  ['no password for pg_rewind', NO_PASSWORD, 'no-password'],
  ["another host's address", replace('192.0.2.11:5432', 'db2:5432'), 'postgres-address!'],
])('one template for three hosts with %s', async (_name, change, expected) => {
  const launches = [1, 2, 3].map((node): Launch => ({
    program: 'patroni',
    host: { name: `db${node}`, addresses: [`192.0.2.1${node}`] },
    files: [{ path: 'patroni.yml.j2', text: change(sampleText(`db${node}.yml`), ''), renderedBy: 'Ansible' }],
    ...{ args: [], env: [], fileSystem: openDeployedFiles([]) },
  }));
  expect(await summarise({ deployed: { launches, isComplete: true, differences: [] } })).toBe(expected);
});

const programs: NonNullable<HostsVariation['programs']> = (usual, _host, root) =>
  usual.map((one) => ({ ...one, environment: { HOME: root } }));
const LOGICAL = parameter('wal_level: logical');
const SLOT = { name: 'feed', type: 'logical', database: 'shop', plugin: 'pgoutput', isFailover: false } as Slot;
const REQUIRED = { UnitFileState: 'disabled', RequiredBy: 'job.service' };

it.each<[string, HostsVariation, string, Slot[]?]>([
  ['no password for pg_rewind', { programs, change: NO_PASSWORD, files: { '.pgpass': '*:*:*:repl:a' } }, 'no-password'],
  ['one in ~/.pgpass', { programs, change: NO_PASSWORD, files: { '.pgpass': '\\:\\:1:*:*:postgres:a' } }, ''],
  ['one in the environment', { change: NO_PASSWORD }, ''],
  [
    'a custom_conf',
    {
      change: local('custom_conf: ROOT/base.conf'),
      files: { 'base.conf': "include_dir 'd'", 'd/a.conf': 'synchronous_commit=local' },
    },
    'asynchronous!',
  ],
  ['an unlisted slot', { change: LOGICAL }, 'lost-logical-slot', [SLOT]],
  [
    'a listed slot',
    { change: all(LOGICAL, above('ttl:', 'slots: { feed: { database: shop, plugin: pgoutput } }')) },
    '',
    [SLOT],
  ],
  ['unread slots', { change: LOGICAL }, 'logical-slots:rejoin'],
  ['a disabled proxy', { disabled: ['haproxy@shop.service'] }, 'program-not-enabled'],
  ['a disabled unit that requires Patroni', { unit: REQUIRED, disabled: ['job.service'] }, 'unit-not-enabled'],
  ['an enabled one', { unit: REQUIRED }, ''],
])('hosts with %s', async (_name, variation, expected, logicalSlots?) => {
  const readWal = () => Promise.resolve({ troubles: [], unread: [], logicalSlots });
  expect(await summarise({ hosts: await readHosts((await sampleHosts(variation)).hosts, { readWal }) })).toBe(expected);
});

it('reads back any quoted value of a postgresql.conf', () =>
  fc.assert(
    fc.property(fc.string(), fc.constantFrom(' ', '=', ' = '), async (value, sign) => {
      const text = `a.b${sign}'${value.replaceAll(/['\\]/g, '$&$&')}' # it's so`;
      const fileSystem = openDeployedFiles([{ path: 'c', deployedAt: '/c', text }]);
      const read = await readCustomConf(
        { program: 'patroni', files: [], env: [], fileSystem },
        { custom_conf: '/c' },
        new Findings(),
      );
      expect(read?.values).toEqual({ parameters: { 'a.b': value } });
    }),
    { seed: 98 },
  ));
