import { readFileSync } from 'node:fs';
import { assert, expect, it } from 'vitest';
import { withSources } from '../../deployment/sources/testing/import-texts.js';
import { threeNodes } from '../../deployment/sources/testing/three-nodes.js';
import { warningsOf } from '../weigh/configuration.js';
import { readInput } from '../../deployment/input/input.js';
import { placeOf } from '../../deployment/input/places.js';

const START = {
  dynamic: ['  dcs: { ttl: 30 }\n', '  dcs:\n    ttl: 30\n', '    '],
  file: ['scope: shop\n', 'scope: shop\n', ''],
  postgresql: ['\npostgresql:\n', '\npostgresql:\n', '  '],
  restapi: ['restapi:\n', 'restapi:\n', '  '],
};

/** The warning about lines that all files get in one place, with the text of the line that it names. */
function warningOf(place: keyof typeof START, lines: string) {
  const [from = '', start = '', indent = ''] = START[place];
  const files = threeNodes(['db', from, `${start}${lines.replaceAll(/^/gm, indent)}\n`]);
  return withSources(files, async ({ patroni = [] }) => {
    const input = await readInput({ patroni: [patroni].flat() });
    const warning = (await warningsOf(input, {})).find(({ about }) => /^(ignored-settings|misread-value)$/.test(about));
    if (!warning) return undefined;
    assert(warning.cause);
    const [path = '', line] = placeOf(input, warning.cause)?.split(':') ?? [];
    return { ...warning, line: readFileSync(path, 'utf8').split('\n')[Number(line) - 1]?.trim() };
  });
}

it.each<[keyof typeof START, lines: string, says: string, severity: string]>([
  ['dynamic', 'ignore_slots: # here\n  backup: { type: physical }', 'ignore_slots needs a list', 'no-failover'],
  ['dynamic', 'ignore_slots:\n- name: a\n- backup # here', 'ignore_slots.1 needs names', 'no-failover'],
  ['dynamic', 'ignore_slots:\n- type: logical\n  name: cdc_* # here', 'is not a valid slot name', 'data-loss'],
  ['dynamic', 'ignore_slots:\n- type: logical\n  slot_name: a # here', 'slot_name is not a setting', 'advice'],
  ['dynamic', 'ignored_slots: [{ name: a }] # here', 'did you mean ignore_slots', 'data-loss'],
  ['dynamic', 'postgresql:\n  ignore_slots: # here\n  - name: feed', 'beside ttl', 'data-loss'],
  ['dynamic', 'postgresql:\n  parameters:\n    slots: { a: } # here', 'beside ttl', 'data-loss'],
  ['file', 'slots: { a: } # here', 'beside ttl', 'data-loss'],
  ['dynamic', 'slots: # here\n- name: a', 'slots needs names and values but has a list', 'no-failover'],
  ['dynamic', 'slots:\n  a:\n  my-slot: # here', 'is not a valid slot name', 'data-loss'],
  ['dynamic', 'slots:\n  a: physical # here', 'slots.a needs names', 'data-loss'],
  ['dynamic', 'slots:\n  a: { database: b } # here', 'is created as a physical slot', 'data-loss'],
  ['dynamic', 'slots: { a: } # here\npostgresql: { use_slots: false }', 'needs postgresql.use_slots', 'data-loss'],
  ['dynamic', 'standby_cluster: true # here', 'needs names and values', 'no-failover'],
  ['dynamic', 'standby_cluster: # here\n  hosts: a', 'this is a primary cluster', 'advice'],
  ['dynamic', 'standby_cluster:\n  host: a\n  password: CANARY # here', 'password is not a setting', 'advice'],
  ['dynamic', 'postgresql:\n  wal_level: logical # here', 'below postgresql.parameters', 'advice'],
  ['dynamic', 'postgresql:\n  parameters:\n    use_pg_rewind: true # here', 'only below postgresql', 'outage'],
  ['dynamic', 'postgresql:\n  use_pgrewind: true # here', 'did you mean use_pg_rewind', 'advice'],
  ['dynamic', 'postgresql:\n  data_dir: /d # here', "only in a node's own file", 'advice'],
  ['dynamic', 'nofailover: true # here', 'only below tags', 'outage'],
  ['dynamic', 'maximum_lag_on_failover: 1MB # here', 'cannot read', 'advice'],
  ['postgresql', 'callbacks:\n  on_promote: /x # here', 'on_promote is not a setting', 'advice'],
  ['postgresql', 'recovery_conf: [a] # here', 'needs names and values', 'no-failover'],
  ['file', 'tags: # here\n- nofailover: true', 'Patroni does not start', 'no-failover'],
  ['file', 'tags:\n  failover_priority: high # here', 'is not a number', 'outage'],
  ['file', 'tags:\n  nofailover: false\n  failover_priority: 0 # here', 'overruled by nofailover', 'outage'],
  ['dynamic', 'dcs:\n  synchronous_mode: true # here', 'beside ttl', 'data-loss'],
  ['dynamic', 'bootstrap:\n  dcs:\n    postgresql: { use_slots: false } # here', 'beside ttl', 'advice'],
  [
    'dynamic',
    'slots:\n  a: { type: physical, database: b, plugin: c } # here',
    'is created as a physical slot',
    'data-loss',
  ],
  ['dynamic', 'standby_cluster:\n  host: [a, b] # here', 'needs one string', 'no-failover'],
  ['dynamic', 'standby_cluster:\n  host: a:5432 # here', 'has a port', 'no-failover'],
  ['dynamic', 'postgresql:\n  parameters:\n    wal_log_hint: on # here', 'did you mean wal_log_hints', 'advice'],
  ['file', 'postgres.maximum_lag_on_failover: 100 # here', 'beside ttl', 'advice'],
  ['file', 'watchdog.mode: required # here', 'indented below watchdog', 'advice'],
  ['dynamic', 'postgresql.parameters.wal_level: logical # here', 'below postgresql.parameters', 'advice'],
  ['file', 'tag: { nofailover: true } # here', 'did you mean tags', 'advice'],
  ['file', 'watchdog:\n  mod: required # here', 'did you mean mode', 'advice'],
  ['file', 'watchdog:\n  mode: on # here', 'is treated as off', 'advice'],
  ['restapi', 'allow_list: [192.0.2.11] # here', 'did you mean allowlist', 'advice'],
  ['restapi', 'verify_client: true # here', 'is treated as none', 'advice'],
])('warns at its line of %s %j', async (place, lines, says, severity) => {
  const warning = await warningOf(place, lines);
  expect(warning).toMatchObject({ severity, line: expect.stringMatching(/# here$/) as string });
  expect(warning?.text).toContain(says);
  expect(warning?.text).not.toContain('CANARY');
});

it.each<[keyof typeof START, string]>([
  ['dynamic', 'pg_version: 18\npg_cluster: shop\npg_shard: shop\npg_group: 0'],
  ['dynamic', 'slots: { a: , b: { type: physical }, c: { database: d, plugin: e } }\nignore_slots: [{ name: f }]'],
  ['dynamic', 'standby_cluster: { host: "", create_replica_methods: [basebackup] }'],
  ['postgresql', 'cluster_name: shop\ncreate_replica_methods: [backup]\nbackup: { no_params: true }'],
  ['file', 'tags: { nofailover: false, failover_priority: 2, zone: a }'],
  ['dynamic', 'standby_cluster: { host: "a,2001:db8::1", port: 5432 }'],
  ['dynamic', 'postgresql: { parameters: { io_max_workers: 8, cron.database_name: a, TimeZone: UTC } }'],
  ['file', 'x-tags: &tags { zone: a }\ntags: *tags\nwatchdog: { mode: off, device: /dev/watchdog }'],
  ['dynamic', 'example.org: ours\npostgresql: { parameters: { cache.ttl: 5 } }'],
  ['restapi', 'verify_client: None\nallowlist_include_members: true'],
])('has no warning for %s %j', async (place, lines) => {
  expect(await warningOf(place, lines)).toBeUndefined();
});
