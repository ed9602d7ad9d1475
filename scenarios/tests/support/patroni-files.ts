import * as fc from 'fast-check';

/** Generates patroni.yml files as text, so that the spelling of each value is part of the test. */

const words = (text: string): fc.Arbitrary<string> => fc.constantFrom(...text.split(' '));
const quoted = (values: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.oneof(
    values,
    values.map((text) => `'${text}'`),
  );
const upTo = (max: number): fc.Arbitrary<string> => fc.nat(max).map(String);

const toggle = quoted(words('true false True FALSE on off On yes no NO y n tRue 1 0 2 null ~'));
const time = fc.oneof(quoted(upTo(90)), quoted(words('030 09 4_0 +25')), words('0x20 1:05 22.7 0b11'));
const integer = quoted(
  fc.oneof(upTo(400), words('-1 0 010 09 0x40 1_000 2.5 3.5 1e3 1.5e+2 16MB 5min 1500ms 2:30 null x')),
);

/** Lines of a mapping. A key may stand twice. */
function mapping(indent: number, values: Record<string, fc.Arbitrary<string>>): fc.Arbitrary<string> {
  const lines = Object.entries(values).map(([key, value]) =>
    value.map((text) => `\n${' '.repeat(indent)}${key}: ${text}`),
  );
  return fc.array(fc.oneof(...lines), { minLength: 1, maxLength: 8 }).map((chosen) => chosen.join(''));
}

const all = (names: string, value: fc.Arbitrary<string>): Record<string, fc.Arbitrary<string>> =>
  Object.fromEntries(names.split(/\s+/).map((name) => [name, value]));

const postgresql = (indent: number): fc.Arbitrary<string> =>
  mapping(indent, {
    ...all('use_pg_rewind use_slots', toggle),
    parameters: mapping(indent + 2, {
      ...all('max_connections Max_Connections max_wal_senders max_replication_slots wal_keep_size port', integer),
      ...all('wal_log_hints track_commit_timestamp', toggle),
      ...all('wal_sender_timeout WAL_sender_timeout recovery_min_apply_delay', words('5s 1min 0')),
      wal_level: words('minimal archive hot_standby replica logical'),
    }),
  });

const dynamic = mapping(4, {
  ...all('ttl loop_wait retry_timeout', time),
  ...all(
    `maximum_lag_on_failover maximum_lag_on_syncnode max_timelines_history member_slots_ttl synchronous_node_count
     primary_start_timeout master_start_timeout primary_stop_timeout master_stop_timeout`,
    integer,
  ),
  ...all('failsafe_mode check_timeline pause synchronous_mode_strict', toggle),
  synchronous_mode: fc.oneof(toggle, words('quorum Quorum')),
  standby_cluster: fc.constantFrom('{}', '{ port: 5432 }', "{ host: '' }", '{ primary_slot_name: a }'),
});

const text = fc.tuple(
  dynamic.map((lines) => `name: file\nzookeeper: { hosts: [z] }\none: &one${lines}`),
  dynamic.map((lines) => `two: &two${lines}`),
  dynamic.map((lines) => `bootstrap:\n  dcs:${lines}`),
  fc.constantFrom('', '    <<: *one', '    <<: [*one, *two]'),
  postgresql(6).map((lines) => `    postgresql:${lines}`),
  postgresql(2).map((lines) => `postgresql:${lines}`),
  fc.constantFrom('  authentication: {}', '  authentication: { rewind: {} }', '  superuser: { username: a }'),
  mapping(2, { ...all('nofailover nosync nostream noloadbalance', toggle), failover_priority: integer }).map(
    (lines) => `tags:${lines}`,
  ),
  fc.constantFrom('', 'ttl: 99', 'citus: { group: 0, database: a }', "citus: { group: '1', database: a }"),
  fc.constantFrom('', 'consul:', 'consul: { host: c }', 'etcd3: { host: e }'),
);

/** A file, and the variables that Patroni is started with. */
export const patroniFile = fc.record({
  text: text.map((parts) => `${parts.join('\n')}\n`),
  env: fc.record(
    {
      PATRONI_NAME: fc.constantFrom('', 'variable'),
      PATRONI_ETCD3_HOSTS: words('a a,b,c'),
      PATRONI_CITUS_GROUP: words('1 x'),
      PATRONI_SUPERUSER_USERNAME: words('postgres'),
    },
    { requiredKeys: [] },
  ),
});
