import { describe, expect, it } from 'vitest';
import { twinOf } from '../../sources/testing/twin-of.js';

const dcs = (...lines: string[]): string => `bootstrap:\n  dcs:\n${lines.map((line) => `    ${line}\n`).join('')}`;
const parameters = (text: string): string => dcs(`postgresql: { parameters: { ${text} } }`);

describe('the twin', () => {
  it.each([
    [
      'what is unset',
      dcs('ttl: 30'),
      {
        patroni: { check_timeline: false, postgresql: { use_pg_rewind: false } },
        postgresql: { max_connections: 100 },
        settings: { etcdElectionMs: 1000 },
      },
      "assumed: etcd's defaults",
    ],
    [
      'a merge key',
      `x: &t\n  ttl: 70\n  synchronous_mode: true\n${dcs('<<: *t')}`,
      { patroni: { ttl: 70, synchronous_mode: true } },
      'p.yml:1 x',
    ],
    ['a key twice', dcs('ttl: 30', 'ttl: 45'), { patroni: { ttl: 45 } }, 'p.yml:3 ttl left out: the key appears twice'],
    [
      'Citus',
      `citus: { group: 1, database: shop }\n${dcs('ttl: 30')}`,
      { patroni: { synchronous_mode: 'quorum' } },
      'one group, without Citus',
    ],
    [
      'a local use_slots',
      `${dcs('ttl: 30')}postgresql: { use_slots: false }`,
      { patroni: { postgresql: { use_slots: true } } },
      'p.yml:4 postgresql.use_slots left out: Patroni ignores',
    ],
    [
      'an old and a new name',
      dcs('primary_start_timeout: 0', 'master_start_timeout: 300'),
      { patroni: { primary_start_timeout: 0 } },
      'primary_start_timeout wins',
    ],
    [
      'a lag with a unit',
      dcs('maximum_lag_on_failover: 16MB'),
      { patroni: { maximum_lag_on_failover: 1_048_576 } },
      'p.yml:3 maximum_lag_on_failover: "16MB" changed',
    ],
    [
      'a second DCS',
      'etcd3: { hosts: e1 }\nkubernetes: { namespace: shop }',
      { topology: 'haproxy' },
      'p.yml:2 kubernetes left out',
    ],
    [
      'tags without a name',
      `${dcs('ttl: 30')}tags: { nofailover: true, nosync: "false" }`,
      { tags: { patroni1: { nofailover: true, nosync: true } } },
      'it applies to one node only',
    ],
    [
      'too few connections',
      parameters('max_connections: 10'),
      { postgresql: { max_connections: 100 } },
      'Patroni refuses this value',
    ],
    [
      'slots',
      dcs('slots: { barman: , cdc: { database: a, plugin: b } }'),
      { patroni: { slots: { barman: { type: 'physical' } } } },
      'slots.cdc left out',
    ],
  ])('follows Patroni with %s', async (_case, text, stack, difference) => {
    const twin = await twinOf(text);
    expect(twin.stack).toMatchObject(stack);
    expect(twin.listed).toContain(difference);
  });

  it('has every parameter that nothing speaks against', async () => {
    const { stack, listed } = await twinOf(
      parameters(`fsync: off, Restart_After_Crash: no, sync_replication_slots: on,
      synchronous_standby_names: '*', recovery_min_apply_delay: 1h, old_snapshot_threshold: 1`),
    );
    expect(stack.postgresql).toEqual({
      max_connections: 100,
      fsync: 'off',
      restart_after_crash: 'off',
      sync_replication_slots: 'on',
      synchronous_standby_names: '*',
    });
    expect(listed).toContain('kept, but lifted after the faults');
    expect(listed).toContain('old_snapshot_threshold left out: PostgreSQL 17 has no such parameter');
  });

  it("has a delay that stands among a node's parameters", async () => {
    const { stack } = await twinOf('name: a\npostgresql: { parameters: { recovery_min_apply_delay: 1h } }');
    expect([stack.postgresql, stack.local]).toEqual([
      { max_connections: 100 },
      { patroni1: { recovery_conf: { recovery_min_apply_delay: '1h' } } },
    ]);
  });

  it('does not count a proxy as the members of etcd', async () => {
    const { stack, listed } = await twinOf('etcd3: { hosts: lb, use_proxies: true }');
    expect(stack.dcsNodes).toBeUndefined();
    expect(listed).toContain('members of the DCS assumed: 3');
  });

  it('prefers the output of show-config to bootstrap.dcs, and knows where each value stands', async () => {
    const shown = 'failsafe_mode: true\npostgresql:\n  parameters:\n    max_connections: 240\nttl: 60\n';
    const { stack, origins } = await twinOf({ 'p.yml': dcs('ttl: 40', 'loop_wait: 2'), 'shown.yml': shown });
    expect(stack).toMatchObject({
      patroni: { ttl: 60, loop_wait: 10, failsafe_mode: true },
      postgresql: { max_connections: 240 },
    });
    expect(origins).toContainEqual({ setting: 'postgresql.parameters.max_connections', at: 'shown.yml:4' });
  });

  it('gives each node what its own file has, with the names of the twin', async () => {
    const node = (name: string, own: string): string =>
      `name: ${name}\npostgresql: { connect_address: localhost, ${own} }\n`;
    const { stack } = await twinOf({
      'a.yml': node('db-a', 'use_pg_rewind: true') + parameters(`synchronous_standby_names: 'ANY 1 ("db-b", "db-c")'`),
      'b.yml': node('db-b', 'parameters: { synchronized_standby_slots: db_a }'),
      'c.yml': `${node('db-c', 'recovery_conf: { recovery_min_apply_delay: 1h }')}tags: { replicatefrom: db-b }`,
    });
    expect(stack).toMatchObject({
      nodes: 3,
      postgresql: { synchronous_standby_names: 'ANY 1 (patroni2,patroni3)' },
      tags: { patroni3: { replicatefrom: 'patroni2' } },
    });
    expect(stack.local).toEqual({
      patroni1: { use_pg_rewind: true },
      patroni2: { parameters: { synchronized_standby_slots: 'patroni1' } },
      patroni3: { recovery_conf: { recovery_min_apply_delay: '1h' } },
    });
  });

  it('fills one template from an env file for each node', async () => {
    const { stack, listed } = await twinOf({
      'p.yml': `${dcs('ttl: ${LEASE}', 'loop_wait: ${PACE:-4}')}tags: { nosync: $FAR }\nscope: {{ cluster }}`,
      'all.env': `export LEASE="50" # s\nPATRONI_ZOOKEEPER_HOSTS='z1:2181','z2:2181','z3:2181'\nPATRONI_TTL=9`,
      'a.env': 'PATRONI_NAME=a\nFAR=false',
      'b.env': 'PATRONI_NAME=b\nFAR=true',
    });
    expect(stack).toMatchObject({
      topology: 'zookeeper',
      nodes: 2,
      dcsNodes: 3,
      patroni: { ttl: 50, loop_wait: 4 },
      tags: { patroni1: { nosync: false }, patroni2: { nosync: true } },
    });
    expect(listed).toContain('all.env:3 PATRONI_TTL left out: Patroni does not read this variable');
    expect(stack.changes).toContainEqual(expect.objectContaining({ at: 'p.yml:6', was: '{{ cluster }}' }));
  });

  it('has no address or secret of the original', async () => {
    const { text } = await twinOf({
      'p.yml': `${dcs('standby_cluster: { host: 192.0.2.1 }', 'other: hunter1', 'postgresql:', '  recovery_conf: { restore_command: scp 192.0.2.2 }', '  parameters: { unknown: hunter2 }')}tags: { url: 192.0.2.3, token: hunter3, replicatefrom: 192.0.2.4 }`,
      'a.env': 'PATRONI_SUPERUSER_PASSWORD=$hunter4\nPATRONI_ETCD3_HOSTS=192.0.2.5',
    });
    expect(text).not.toMatch(/hunter|192\.0/);
  });

  it('lists first what can change a result, and routine differences last', async () => {
    const { stack } = await twinOf('scope: a\nlog: { level: INFO }\nwatchdog: { mode: required }');
    const { changes = [] } = stack;
    expect(changes[0]?.why).toContain('an emulated device');
    expect(changes.slice(-2)).toEqual(changes.filter(({ routine }) => routine));
    expect(changes.slice(-2).map(({ was }) => was)).toContain('scope');
  });
});

describe('an import is refused', () => {
  it.each([
    [`scope:\u00a0shop\n${dcs('ttl: 30')}`, /p.yml:1:7: .*no-break space/],
    [dcs('ttl: 30', 'maximum_lag_on_failover: ${LAG}'), /p.yml:4:5: .*\$\{LAG\}: fill in the variable/],
    [dcs('ttl: ${LEASE}', 'loop_wait: {{ pace | int }}'), /p.yml:3:5: .*LEASE.*\n.*p.yml:4:5: .*\{\{ pace \| int \}\}/],
    [`x: &t\n  synchronous_mode: $SYNC\n${dcs('<<: *t')}`, /p.yml:2:3: .*\$SYNC/],
    [parameters('max_connections: ${MOST}'), /p.yml:3:\d+: .*MOST/],
    [dcs('{% if fast %}'), /p.yml:3:5: .*import the rendered file/],
    [dcs('ttl: 30s'), /p.yml:3:5: expected whole seconds/],
    [dcs('ttl:30'), /p.yml:2:3: expected names and values below dcs/],
    ['bootstrap: &a { dcs: *a }', /p.yml:1:22: expected an earlier anchor/],
    ['services: {}', /p.yml:1:1: expected a patroni.yml/],
  ])('for %j', async (text, message) => {
    await expect(twinOf(text)).rejects.toThrow(message);
  });

  it('for the files of two clusters', async () => {
    await expect(twinOf({ 'a.yml': 'scope: a', 'b.yml': 'scope: b' })).rejects.toThrow(
      'b.yml:1:1: expected the files of one cluster',
    );
  });
});

describe('a configuration directory', () => {
  it('is one node, whose YAML files are merged in the order of their names', async () => {
    const { stack, origins } = await twinOf({
      'a/9.yaml': `${dcs('ttl: 60', 'failsafe_mode: null')}etcd3: null\nzookeeper: { hosts: [z] }`,
      'a/10.yml': `${dcs('ttl: 40', 'loop_wait: 4', 'failsafe_mode: true')}name: a\netcd3: { host: e }`,
      'a/log.yml': 'log: { level: INFO }',
      'a/old.yml.bak': dcs('ttl: 99'),
      'a/sub.yml/x.yml': dcs('ttl: 99'),
      'b/1.yml': 'name: b',
    });
    expect(stack).toMatchObject({
      topology: 'zookeeper',
      nodes: 2,
      patroni: { ttl: 60, loop_wait: 4, failsafe_mode: false },
    });
    expect(origins).toContainEqual({ setting: 'bootstrap.dcs.ttl', at: '9.yaml:3' });
    expect(origins).toContainEqual({ setting: 'bootstrap.dcs.loop_wait', at: '10.yml:4' });
  });

  it('is several nodes where its files have different names, and they share the other files', async () => {
    const { stack } = await twinOf({
      'd/a.yml': 'name: a\ntags: { nosync: true }',
      'd/b.yml': 'name: b\ntags: { nosync: false }',
      'd/common.yml': dcs('ttl: 44'),
    });
    expect(stack).toMatchObject({ nodes: 2, patroni: { ttl: 44 } });
    expect(stack.tags).toEqual({ patroni1: { nosync: true }, patroni2: { nosync: false } });
  });

  it('gets a note where a later file replaces the name of a whole one', async () => {
    const whole = 'name: default\nscope: s\npostgresql: { data_dir: /d }';
    const { listed } = await twinOf({ 'd/a.yml': whole, 'd/b.yml': 'name: b' });
    expect(listed).toContain('a.yml:1 name left out: a directory is one node');
  });

  it('is refused without a YAML file', async () => {
    await expect(twinOf({ 'd/a.txt': '' })).rejects.toThrow(/expected 1 to 100 .*got 0/);
  });
});

it('takes each env file that fills in the name as one node', async () => {
  const { stack } = await twinOf({
    'p.yml': 'name: db${N}\ntags: { nosync: $FAR }',
    'a.env': 'N=1\nFAR=no',
    'b.env': 'N=2\nFAR=yes',
  });
  expect(stack.tags).toEqual({ patroni1: { nosync: false }, patroni2: { nosync: true } });
});

it.each([
  [
    'etcd3:\n  hosts: [\n  "[::1]:1", # ]\n  b\n]\ntags: {\nclone_from: "a\nb" }',
    { dcsNodes: 2, tags: { patroni1: { clone_from: 'a b' } } },
  ],
  [`tags:\n  clone_from: 'a\n  b'\n  nosync: true`, { tags: { patroni1: { clone_from: 'a b', nosync: true } } }],
  [`scope: Paris\u00a0Nord\n${dcs('ttl: 44')}`, { patroni: { ttl: 44 } }],
  ['postgresql: { basebackup: { max-rate: 1.5M } }', { settings: { basebackupMaxRate: '1536kB/s' } }],
])('reads what Patroni reads: %j', async (text, expected) => {
  expect((await twinOf(text)).stack).toMatchObject(expected);
});

it.each<[Record<string, string>, string]>([
  [{ 'a.env': 'SPILO_CONFIGURATION={}' }, 'a.env:1 SPILO_CONFIGURATION left out'],
  [{ 'a.env': 'Environment=PATRONI_NAME=a' }, 'a.env:1 Environment left out'],
  [{ 'a.env': 'PATRONI_CONFIGURATION={}', 'p.yml': 'name: a' }, 'a.env:1 PATRONI_CONFIGURATION left out'],
  [{ 'p.yml': 'tags: { failover_priority: never }' }, '"never" changed: Patroni cannot read it, and uses 1'],
  [{ 'p.yml': parameters('include_dir: conf.d') }, 'include_dir left out: Patroni drops it'],
])('lists what it does not take of %j', async (texts, line) => {
  expect((await twinOf(texts)).listed).toContain(line);
});
