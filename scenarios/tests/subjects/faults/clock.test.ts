import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../../../src/history/events.js';
import type { RunResult } from '../../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../../support/cli.js';

const HOUR_MS = 3_600_000;
const FILES = {
  'patroni.yml': `
restapi: { certfile: /etc/patroni/rest.pem }
etcd3: { hosts: 'etcd.example:2379', protocol: https }
bootstrap: { dcs: { ttl: 20, loop_wait: 1, retry_timeout: 5, postgresql: { use_pg_rewind: true } } }
postgresql: { parameters: { ssl: on } }`,
  'pgbouncer.ini': `
[databases]
* = host=127.0.0.1 port=5432
[pgbouncer]
listen_addr = *
listen_port = 6432
auth_file = /etc/pgbouncer/userlist.txt
server_login_retry = 1`,
  'haproxy.cfg': `
listen primary
    bind *:5000
    timeout connect 5s
    timeout check 5s
    option httpchk /primary
    default-server inter 1s check-ssl ca-file /etc/haproxy/ca.pem on-marked-down shutdown-sessions
    server a a.example:6432 check port 8008
    server b b.example:6432 check port 8008`,
  'ahead.yaml': `
name: ahead
title: A replica whose clock is ahead takes over
load: { writesPerSecond: 10, readsPerSecond: 5 }
steps:
  - { fault: clock-jump, target: any-replica, by: +2h, id: jump, hold: 1s }
  - { fault: restart, target: { step: jump } }
  - wait: until-recovered
  - { fault: clients-terminated, target: { step: jump }, hold: 2s }
  - { fault: operation, operation: switchover, target: leader, hold: until-failover }
  - wait: until-recovered
  - heal: all
expect: { leader: changes, writeOutage: any, lostWrites: 0, timeline: '+1' }`,
};

it('the twin of a cluster with TLS switches over to a node that is 2 h ahead, and all times stay right', async () => {
  const path = (...names: string[]): string => join(REPORTS, 'clock', ...names);
  mkdirSync(path(), { recursive: true });
  for (const [name, text] of Object.entries(FILES)) writeFileSync(path(name), text);
  const sources = ['patroni.yml', 'haproxy.cfg', 'pgbouncer.ini'].flatMap((name) => [
    `--${name.split('.')[0]}`,
    path(name),
  ]);
  const imported = await startCli(['import', ...sources, '-o', path('stack.yaml'), '--force']);
  expect(imported.exitCode, imported.stderr).toBe(0);
  expect(readFileSync(path('stack.yaml'), 'utf8')).toContain('check-ssl verify required');

  const run = await startCli(['run', path('ahead.yaml'), '--stack', path('stack.yaml'), '--out', path()]);
  expect.soft(run.exitCode, run.stdout + run.stderr).toBe(0);
  const read = (...names: string[]): string => readFileSync(path('ahead', 'latest', ...names), 'utf8');
  const events = read('history.ndjson')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as HistoryEvent);
  expect(events.filter(({ t }) => !(t >= 0 && t <= run.durationMs))).toEqual([]);
  expect((JSON.parse(read('run.json')) as RunResult).timings.writeOutageMs).toBeLessThan(run.durationMs);

  // A line has the engine's time, then the node's.
  const log = read('logs', `${events.find((event) => event.kind === 'fault')?.node}.log`).split('\n');
  const hoursAhead = (sign: string): number => {
    const [engine = '', day, time = ''] = log.findLast((line) => line.includes(sign))?.split(' ') ?? [];
    return (Date.parse(`${day}T${time.replace(',', '.')}Z`) - Date.parse(engine)) / HOUR_MS;
  };
  expect(hoursAhead('selected new timeline')).toBeCloseTo(2, 1);
  expect(hoursAhead('promoted self to leader')).toBeCloseTo(2, 1);
  expect(hoursAhead(' INFO: ')).toBeCloseTo(0, 1);
});
