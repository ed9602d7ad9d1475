import type { Warning } from '../rule.js';
import {
  OBJECTIVES,
  above,
  all,
  drop,
  readPort,
  replace,
  writeCluster,
  type ClusterFiles,
  type Variation,
} from './sample.js';

/** A variation of the sample, and what the rules have to say of it. */
export interface Case extends Variation {
  /** All that warn. The other fields are about the first. */
  rules: string[];
  /** The file, and a part of the line. */
  at?: [string, string];
  /** A part of the warning or of its advice. */
  says?: string;
  rulesOut?: Warning['rulesOut'];
  isByHand?: boolean;
}

const ASYNCHRONOUS = drop('synchronous_mode');
const ONE_ETCD = replace(/hosts: .*/g, 'host: 192.0.2.21:2379');
const DELAY = 'recovery_conf: { recovery_min_apply_delay: 4h }';
const DB3 = 'db3 192.0.2.13:5432 check port 8008';

export const CASES = {
  sound: { rules: [] },
  'advice-http-check-send': {
    change: readPort('option httpchk', 'http-check send meth GET uri /replica'),
    rules: ['no-lag-limit'],
    at: ['haproxy.cfg', 'http-check send'],
    says: '`uri /replica?lag=16MB` in `http-check send`',
  },
  'advice-without-cost': {
    change: drop('primary_start_timeout|watchdog|mode: required'),
    rules: ['no-watchdog', 'slow-crash-recovery'],
    says: 'can no longer become the leader',
  },
  'allowlist-blocks-failsafe': {
    change: above('listen: .*8008', 'allowlist: [127.0.0.1]\n  allowlist_include_members: true'),
    rules: ['failsafe-refused'],
    at: ['db1.yml', 'allowlist:'],
    says: 'allowlist_include_members',
  },
  'allowlist-of-members': { change: above('listen: .*8008', 'allowlist_include_members: true'), rules: [] },
  'apply-delay': {
    change: above('data_dir', DELAY),
    rules: ['delayed-candidate'],
    at: ['db1.yml', 'apply_delay'],
    says: '4h',
    isByHand: true,
  },
  'apply-delay-on-one': {
    change: above('data_dir', DELAY, 'db3.yml'),
    rules: ['delayed-candidate'],
    says: '`nofailover: true` under tags on db3',
  },
  'archive-without-command': {
    change: above('max_connections', "archive_mode: 'on'"),
    rules: ['no-archive-command'],
    isByHand: true,
  },
  'asynchronous-all-nosync': {
    change: all(ASYNCHRONOUS, replace('nosync: false', 'nosync: true')),
    rules: ['asynchronous'],
    rulesOut: 'rpo',
  },
  'bootstrap-differs': {
    change: replace('ttl: 20', 'ttl: 60', 'db2.yml'),
    rules: ['bootstrap-differs'],
    at: ['db2.yml', 'ttl'],
    isByHand: true,
  },
  'duplicate-address': {
    change: replace('13:5432', '12:5432', 'db3.yml'),
    rules: ['postgres-address'],
    rulesOut: 'rto',
    at: ['db3.yml', '12:5432'],
  },
  'duplicate-name': {
    change: replace('name: db3', 'name: db2'),
    rules: ['duplicate-name'],
    rulesOut: 'one-primary',
    at: ['db3.yml', 'name'],
    isByHand: true,
  },
  'etcd-beside-postgres': { change: replace(/2(\d:2379)/g, '1$1'), rules: [] },
  'etcd-env-one-member': {
    change: ONE_ETCD,
    env: 'ETCD_INITIAL_CLUSTER="e1=http://192.0.2.21:2380"\n',
    rules: ['small-dcs'],
    says: '1 member',
    isByHand: true,
  },
  'etcd-four-members': { change: replace('23:2379', '23:2379,192.0.2.24:2379'), rules: ['even-dcs'], isByHand: true },
  'etcd-peer-port': {
    change: replace(':2379', ':2380', 'db2.yml'),
    rules: ['dcs-address'],
    at: ['db2.yml', '2380'],
    rulesOut: 'rto',
    isByHand: true,
  },
  'etcd-two-on-a-host': {
    change: replace('22:2379', '21:2479'),
    rules: ['dcs-on-one-host'],
    says: '192.0.2.21',
    isByHand: true,
  },
  'fsync-off': {
    change: all(above('max_connections', "fsync: 'off'"), above('max_connections', "full_page_writes: 'off'")),
    rules: ['no-full-page-writes', 'no-fsync'],
    at: ['db1.yml', 'full_page_writes'],
    says: 'pg_rewind',
  },
  'haproxy-backup': { change: replace(DB3, `${DB3} backup`), rules: [] },
  'haproxy-checks-other-node': {
    change: replace(DB3, `${DB3} addr 192.0.2.12`),
    rules: ['write-servers'],
    says: 'db2',
    rulesOut: 'rto',
  },
  'haproxy-checks-postgres': {
    change: replace(' port 8008', ''),
    rules: ['write-servers'],
    says: 'check port 8008',
    rulesOut: 'rto',
  },
  'haproxy-checks-wrong-port': {
    change: replace(DB3, DB3.replace('8008', '8009')),
    rules: ['write-servers'],
    at: ['haproxy.cfg', '8009'],
    rulesOut: 'rto',
  },
  'haproxy-checks-without-tls': {
    change: above('listen: .*8008', 'certfile: /etc/patroni/api.pem'),
    rules: ['check-without-tls'],
    rulesOut: 'rto',
    isByHand: true,
  },
  'haproxy-disabled': {
    change: replace(DB3, `${DB3} disabled`),
    rules: ['write-servers'],
    at: ['haproxy.cfg', 'disabled'],
    rulesOut: 'rto',
  },
  'haproxy-doubled': {
    change: replace('db3 192.0.2.13', 'db3 192.0.2.12'),
    rules: ['write-servers'],
    says: 'db2 has a second server',
    rulesOut: 'rto',
  },
  'haproxy-expects-503': {
    change: replace('status 200', 'status 503'),
    rules: ['writes-to-replicas'],
    says: 'expect status 200',
    rulesOut: 'rto',
  },
  'haproxy-expects-201': {
    change: replace('status 200', 'status 201'),
    rules: ['writes-to-replicas'],
    says: 'no node passes',
    rulesOut: 'rto',
  },
  'haproxy-lacks-node': {
    change: drop('server db3'),
    rules: ['write-servers'],
    says: 'db3 has no server',
    rulesOut: 'rto',
  },
  'haproxy-lacks-nofailover-node': {
    change: all(drop('server db3'), replace('nofailover: false', 'nofailover: true', 'db3.yml')),
    rules: [],
  },
  'haproxy-maxconn': {
    change: replace('maxconn 150', 'maxconn 300'),
    rules: ['proxy-maxconn'],
    at: ['haproxy.cfg', 'maxconn 300'],
  },
  'haproxy-mode-http': {
    change: replace('mode tcp', 'mode http'),
    rules: ['proxy-mode'],
    at: ['haproxy.cfg', 'mode http'],
    rulesOut: 'rto',
  },
  'haproxy-reads-wrong-port': {
    change: all(
      readPort('option httpchk GET /replica?lag=1MB'),
      replace('read2 192.0.2.12:5432', 'read2 192.0.2.12:5433'),
    ),
    rules: ['read-servers'],
    at: ['haproxy.cfg', '5433'],
  },
  'haproxy-reads-expect-201': {
    change: readPort('option httpchk GET /replica?lag=1MB', 'http-check expect status 201'),
    rules: ['read-check'],
    at: ['haproxy.cfg', '201'],
  },
  'haproxy-reads-sync': {
    change: readPort('option httpchk GET /read-only-sync'),
    rules: ['no-lag-limit'],
    says: '/read-only-sync?lag=16MB',
  },
  'haproxy-short-timeouts': {
    change: replace(' 30m', ' 5s'),
    rules: ['short-proxy-timeouts'],
    at: ['haproxy.cfg', 'timeout client'],
    says: '5 s',
  },
  'haproxy-tcp-check-only': {
    change: all(drop('httpchk GET /primary|http-check expect'), replace(' port 8008', '')),
    rules: ['writes-to-replicas'],
    at: ['haproxy.cfg', 'listen writes'],
    rulesOut: 'rto',
  },
  'haproxy-unchecked': {
    change: replace(DB3, 'db3 192.0.2.13:5432'),
    rules: ['write-servers'],
    says: 'no check',
    rulesOut: 'rto',
  },
  'haproxy-wrong-address': {
    change: replace('db3 192.0.2.13', 'db3 192.0.2.31'),
    rules: ['write-servers'],
    at: ['haproxy.cfg', '192.0.2.31'],
    says: '192.0.2.31 is no node',
    rulesOut: 'rto',
  },
  'hba-dynamic': {
    change: all(
      drop('pg_hba|- local|- host'),
      above(
        'parameters:\n.*wal_log',
        'pg_hba:\n      - host all all all md5\n      - host replication all 127.0.0.1/32 md5',
      ),
    ),
    rules: ['hba-replication'],
    rulesOut: 'rto',
    says: '192.0.2.13/32 md5',
  },
  'hba-invalid': {
    change: replace('0/24 scram', '0 scram', 'db2.yml'),
    rules: ['hba-invalid'],
    rulesOut: 'rto',
    at: ['db2.yml', '192.0.2.0 '],
    isByHand: true,
  },
  'hba-lacks-node': {
    change: drop('repl 192.0.2.11'),
    rules: ['hba-replication'],
    rulesOut: 'rto',
    at: ['db2.yml', 'pg_hba'],
    says: 'host replication repl 192.0.2.11/32 scram-sha-256',
  },
  'hba-lacks-patroni': { change: drop('all all 127'), rules: ['hba-patroni'], rulesOut: 'rto' },
  'hba-lacks-rewind': {
    change: replace('host all all 192', 'host shop app 192'),
    rules: ['hba-rewind'],
    says: 'pg_rewind',
    objectives: OBJECTIVES,
    rulesOut: 'rto',
  },
  'hba-lacks-timeline': { change: drop('repl 127'), rules: ['hba-timeline'] },
  'hba-needs-tls': {
    change: replace('host replication repl 192', 'hostssl replication repl 192'),
    rules: ['hba-replication'],
    rulesOut: 'rto',
  },
  'hba-rejects-first': {
    change: above('- local', '- host replication all 192.0.2.12/31 reject', 'db3.yml'),
    rules: ['hba-replication'],
    rulesOut: 'rto',
    at: ['db3.yml', 'reject'],
  },
  'lag-limit-huge': {
    change: all(ASYNCHRONOUS, above('ttl', 'maximum_lag_on_failover: 10737418240')),
    objectives: {},
    rules: ['failover-lag'],
  },
  'lag-limit-zero': { change: above('ttl', 'maximum_lag_on_failover: 0'), rules: ['failover-lag'] },
  'manual-sync': {
    change: all(ASYNCHRONOUS, above('max_connections', "synchronous_standby_names: 'ANY 1 (*)'")),
    rules: ['asynchronous'],
    at: ['db1.yml', 'synchronous_standby_names'],
    says: 'Patroni may promote another',
    rulesOut: 'rpo',
  },
  'misplaced-parameter': {
    change: above('unix_socket', 'max_connections: 500'),
    rules: ['ignored-settings'],
    at: ['db1.yml', '500'],
    isByHand: true,
  },
  'misplaced-ttl': {
    change: above('scope', 'ttl: 60'),
    rules: ['ignored-settings'],
    at: ['db1.yml', 'ttl: 60'],
    isByHand: true,
  },
  'misspelled-tag': {
    change: above('nosync', 'no_failover: true', 'db2.yml'),
    rules: ['ignored-settings'],
    says: 'nofailover',
    isByHand: true,
  },
  'namespace-differs': {
    change: above('scope', 'namespace: /other/', 'db3.yml'),
    rules: ['two-clusters'],
    at: ['db3.yml', 'namespace'],
    rulesOut: 'one-primary',
    isByHand: true,
  },
  'no-slots': {
    change: above('use_pg_rewind', 'use_slots: false'),
    rules: ['no-kept-wal'],
    at: ['db1.yml', 'use_slots'],
  },
  'nofailover-everywhere': {
    change: replace('nofailover: false', 'nofailover: true'),
    rules: ['no-successor'],
    rulesOut: 'rto',
  },
  'not-strict': { change: drop('synchronous_mode_strict'), rules: ['not-strict'] },
  'one-etcd-listed': { change: ONE_ETCD, rules: ['one-dcs-address'], says: 'cannot start', isByHand: true },
  'one-file': { nodes: 1, rules: [] },
  'password-differs': {
    change: replace('-replication', '-other', 'db3.yml'),
    rules: ['logins-differ'],
    rulesOut: 'rto',
    at: ['db3.yml', 'replication:'],
    isByHand: true,
  },
  paused: { change: above('ttl', 'pause: true'), rules: ['pause'], at: ['db1.yml', 'pause'], rulesOut: 'rto' },
  'pgbouncer-fixed-node': {
    pgbouncer: '[databases]\nshop = host=192.0.2.11 port=5432\n[pgbouncer]\nlisten_addr = *\nlisten_port = 6432\n',
    entry: 'pgbouncer',
    rules: ['pooler-fixed-node'],
    at: ['pgbouncer.ini', 'host='],
    says: 'stays with db1',
    rulesOut: 'rto',
    isByHand: true,
  },
  'postgres-listens-on-loopback': {
    change: replace('0.0.0.0:5432', '127.0.0.1:5432', 'db2.yml'),
    rules: ['postgres-listen'],
    rulesOut: 'rto',
    at: ['db2.yml', '127.0.0.1:5432'],
  },
  'priority-zero-beside-delay': {
    change: all(
      replace('nofailover: false', 'failover_priority: 0', 'db2.yml', 'db3.yml'),
      above('data_dir', DELAY, 'db2.yml'),
    ),
    rules: ['no-successor'],
    says: '`failover_priority: 1` under tags on db3',
    rulesOut: 'rto',
  },
  'rise-slow': {
    change: replace('inter 1s fall 3 rise 2', 'inter 30s fall 3 rise 3'),
    rules: ['slow-failover'],
    at: ['haproxy.cfg', 'inter 30s'],
    says: "90 s for HAProxy's checks",
    rulesOut: 'rto',
  },
  'rest-listens-on-loopback': {
    change: replace('0.0.0.0:8008', '127.0.0.1:8008', 'db2.yml'),
    rules: ['rest-listen'],
    rulesOut: 'rto',
    at: ['db2.yml', '127.0.0.1:8008'],
  },
  'rest-loopback': {
    change: replace(/192[\d.]+:8008/g, '127.0.0.1:8008'),
    rules: ['rest-address'],
    at: ['db1.yml', 'connect_address: 127'],
  },
  'rest-password-differs': {
    change: replace('-api', '-other', 'db2.yml'),
    rules: ['rest-logins-differ'],
    isByHand: true,
  },
  'rewind-without-hints': {
    change: all(replace("hints: 'on'", "hints: 'off'"), replace('data-checksums', 'encoding: UTF8')),
    rules: ['no-rewind'],
    at: ['db1.yml', 'wal_log_hints'],
    objectives: OBJECTIVES,
    rulesOut: 'rto',
  },
  'rewind-with-checksums': { change: replace("hints: 'on'", "hints: 'off'"), rules: [] },
  'shutdown-nor-timeout': {
    change: all(drop('timeout server'), replace('150 on-marked-down shutdown-sessions', '150')),
    rules: ['no-shutdown-sessions'],
    says: 'without a timeout server',
  },
  'shutdown-only-first': {
    change: all(
      replace('150 on-marked-down shutdown-sessions', '150'),
      replace(/server db1 .*/g, '$& on-marked-down shutdown-sessions'),
    ),
    rules: ['no-shutdown-sessions'],
    says: 'db2 and db3',
  },
  'socket-in-data-dir': {
    change: replace('/run/postgresql', "'.'"),
    rules: ['socket-in-data-dir'],
    at: ['db1.yml', 'unix_socket'],
    objectives: OBJECTIVES,
    rulesOut: 'rto',
    says: 'pg_rewind',
  },
  'standby-cluster': {
    change: all(above('ttl', 'standby_cluster: { host: 192.0.2.99 }'), replace('/primary', '/standby-leader')),
    rules: [],
  },
  'standby-cluster-health': {
    change: all(above('ttl', 'standby_cluster: { host: 192.0.2.99 }'), replace('/primary', '/health')),
    rules: ['writes-to-replicas'],
    says: 'GET /leader',
    rulesOut: 'rto',
  },
  'strict-nostream': {
    change: above('nosync', 'nostream: true', 'db2.yml', 'db3.yml'),
    rules: ['no-successor', 'nostream-without-archive', 'strict-two-nodes'],
    at: ['db2.yml', 'nostream'],
    says: 'every replica has nostream',
    rulesOut: 'rto',
    isByHand: true,
  },
  'strict-one-nostream': {
    change: all(
      above('nosync', 'nostream: true', 'db3.yml'),
      above('use_pg_rewind', 'recovery_conf: { restore_command: cp /wal/%f %p }'),
    ),
    rules: ['strict-two-nodes'],
    says: 'two nodes that can confirm commits',
    rulesOut: 'rto',
  },
  'sync-count-beyond-replicas': { change: above('ttl', 'synchronous_node_count: 3'), rules: ['sync-count'] },
  'timers-do-not-fit': { change: replace('loop_wait: 2', 'loop_wait: 10'), rules: ['timing'] },
  'two-nodes-on-a-host': {
    change: all(
      replace(':5432', ':5433', 'db3.yml'),
      replace(':8008', ':8009', 'db3.yml'),
      replace(DB3, 'db3 192.0.2.13:5433 check port 8009'),
      replace('2.13', '2.12'),
    ),
    rules: ['nodes-on-one-host'],
    says: 'db2 and db3',
    isByHand: true,
  },
  'unbounded-slots': {
    change: drop('max_slot_wal_keep_size'),
    rules: ['unbounded-slots'],
    says: 'disk',
    isByHand: true,
  },
  'watchdog-default': {
    change: drop('watchdog|mode: required'),
    rules: ['no-watchdog'],
    says: 'uses a device if the host has one',
  },
  'watchdog-early': {
    change: above('mode: required', 'safety_margin: 19'),
    rules: ['early-watchdog'],
    rulesOut: 'rto',
    isByHand: true,
  },
  'watchdog-late': {
    change: all(ASYNCHRONOUS, above('mode: required', 'safety_margin: 1')),
    objectives: {},
    rules: ['late-watchdog'],
    isByHand: true,
  },
  'watchdog-two-off': {
    change: replace('mode: required', 'mode: off', 'db2.yml', 'db3.yml'),
    rules: ['no-watchdog'],
    at: ['db2.yml', 'mode: off'],
    says: 'db3.yml:',
  },
} satisfies Record<string, Case>;

export type CaseName = keyof typeof CASES;

/** Writes the files of a case, and returns their paths as options of an audit. */
export function writeCase(directory: string, name: CaseName): ClusterFiles {
  const variation: Case = CASES[name];
  return writeCluster(directory, variation);
}
