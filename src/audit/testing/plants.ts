import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DrillName, HarmKind, Objectives } from '../../rules/rule.js';

/** It stands next to every line that a fix changes. */
export const SECRET = 'hunter2-Zq81';

const patroniYml = (number: number): string => `scope: shop
name: db${number}
restapi:
  listen: 0.0.0.0:8008
  connect_address: db${number}:8008
etcd3:
  hosts: dcs1:2379,dcs2:2379,dcs3:2379
bootstrap:
  dcs:
    # The password of the old cluster was ${SECRET}
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    primary_start_timeout: 30
    synchronous_mode: true
    failsafe_mode: true
    postgresql:
      use_pg_rewind: true
      parameters:
        wal_log_hints: 'on'
watchdog:
  mode: required
tags:
  nofailover: false
  nosync: false
postgresql:
  listen: 0.0.0.0:5432
  connect_address: db${number}:5432
  data_dir: /var/lib/postgresql/data
  authentication:
    superuser:
      username: postgres
      password: ${SECRET}`;

const port = (name: string, number: number, check: string): string => `listen ${name}
    bind *:${number}
    option httpchk GET ${check}
    default-server inter 1s fall 2 rise 2 on-marked-down shutdown-sessions
    # pass: ${SECRET}
${[1, 2, 3].map((node) => `    server db${node} db${node}:5432 check port 8008\n`).join('')}`;

const HAPROXY_CFG = `defaults
    mode tcp
    timeout connect 2s
    timeout check 2s
    timeout client 30m
    timeout server 30m

listen stats
    mode http
    bind *:7000
    stats enable
    stats auth admin:${SECRET}

${port('writes', 5000, '/primary')}
${port('reads', 5001, '/replica?lag=16MB')}`;

type Change = (text: string, file: string) => string;

/** One mistake in a configuration that is sound otherwise. */
export interface Plant {
  rule: string;
  /** Where the audit has to find it, and the start of that line. */
  at: { file: string; line: string };
  drill: DrillName;
  harm: HarmKind;
  change: Change;
  nodes?: number;
  objectives?: Objectives;
}

export const OBJECTIVES: Objectives = { rtoMs: 45_000, rpoMs: 0 };

const replace =
  (old: string, now: string, only?: string): Change =>
  (text, file) =>
    (only ?? file) === file ? text.replaceAll(old, now) : text;
const both =
  (first: Change, second: Change): Change =>
  (text, file) =>
    second(first(text, file), file);
const ASYNCHRONOUS = replace('synchronous_mode: true', 'synchronous_mode: false');

export const PLANTS: readonly Plant[] = [
  {
    rule: 'no-shutdown-sessions',
    at: { file: 'haproxy.cfg', line: 'default-server' },
    drill: 'silent-cut',
    harm: 'hang',
    change: replace(' on-marked-down shutdown-sessions', ''),
  },
  {
    rule: 'writes-to-replicas',
    at: { file: 'haproxy.cfg', line: 'option httpchk GET /health' },
    drill: 'short-cut',
    harm: 'misroutes',
    change: replace('GET /primary', 'GET /health'),
  },
  {
    rule: 'no-rewind',
    at: { file: 'db1.yml', line: 'use_pg_rewind' },
    drill: 'diverged-leader-returns',
    harm: 'stuck',
    change: replace('use_pg_rewind: true', 'use_pg_rewind: false'),
  },
  {
    rule: 'no-failsafe',
    at: { file: 'db1.yml', line: 'dcs:' },
    drill: 'dcs-lost',
    harm: 'outage',
    change: replace('    failsafe_mode: true\n', ''),
  },
  {
    rule: 'no-watchdog',
    at: { file: 'db1.yml', line: 'mode' },
    drill: 'patroni-frozen',
    harm: 'split-brain',
    // In synchronous mode the commits of the old leader hang.
    change: both(ASYNCHRONOUS, replace('mode: required', "mode: 'off'")),
    objectives: { rtoMs: 45_000 },
  },
  {
    rule: 'asynchronous',
    at: { file: 'db1.yml', line: 'synchronous_mode' },
    drill: 'diverged-leader-returns',
    harm: 'loss',
    change: ASYNCHRONOUS,
  },
  {
    rule: 'strict-two-nodes',
    at: { file: 'db1.yml', line: 'synchronous_mode_strict' },
    drill: 'standby-lost',
    harm: 'outage',
    change: both(
      replace('    failsafe_mode', '    synchronous_mode_strict: true\n    failsafe_mode'),
      replace('    server db3 db3:5432 check port 8008\n', ''),
    ),
    nodes: 2,
  },
  {
    rule: 'small-dcs',
    at: { file: 'db1.yml', line: 'hosts' },
    drill: 'host-dies-with-dcs-member',
    harm: 'outage',
    change: replace(',dcs3:2379', ''),
  },
  {
    rule: 'no-successor',
    at: { file: 'db2.yml', line: 'nofailover' },
    drill: 'host-dies',
    harm: 'outage',
    change: both(
      replace('nofailover: false', 'nofailover: true', 'db2.yml'),
      replace('nosync: false', 'nosync: true', 'db3.yml'),
    ),
  },
  {
    rule: 'no-lag-limit',
    at: { file: 'haproxy.cfg', line: 'option httpchk GET /replica' },
    drill: 'replica-lags',
    harm: 'stale-reads',
    change: replace('?lag=16MB', ''),
  },
];

/** Writes the files of a sound cluster, or of one with a mistake, and returns their paths. */
export function writeCluster(
  directory: string,
  { change = (text) => text, nodes = 3 }: Partial<Plant> = {},
): { patroni: string[]; haproxy: string } {
  const write = (file: string, text: string): string => {
    writeFileSync(join(directory, file), change(text, file));
    return join(directory, file);
  };
  return {
    patroni: Array.from({ length: nodes }, (_none, index) => write(`db${index + 1}.yml`, patroniYml(index + 1))),
    haproxy: write('haproxy.cfg', HAPROXY_CFG),
  };
}
