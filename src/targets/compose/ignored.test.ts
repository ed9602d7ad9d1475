import { expect, it } from 'vitest';
import type { HostFile } from '../../cluster/source/host-facts.js';
import { failedServices, ignoredOfHaproxy, ignoredOfMembers, ignoredOfPatroni, ignoredServices } from './ignored.js';
import { container, hostOf } from './testing/project.js';

const CFG = `global
    maxconn 100
defaults
    mode tcp
    timeout check 5s
    timeout queue 5s
    stats auth admin:secret
listen stats
    mode http
    bind *:7000
listen primary
    bind *:5000
    balance roundrobin
    option httpchk GET /primary
    default-server inter 3s rise 2 on-marked-down shutdown-sessions slowstart 30s
    server a a:5432 check port 8008 weight 100
listen replicas
    bind *:5001
    option httpchk GET /replica
    server a a:5432 check port 8008
listen sync
    bind *:5002
    option httpchk GET /sync
    server a a:5432 check port 8008
`;

it('lists the lines of a haproxy.cfg that neither the load nor the bounds consider, without secrets', () => {
  const ignored = ignoredOfHaproxy(CFG, (line) => `/haproxy.cfg:${line}`).map(({ at, was }) => `${at} ${was}`);
  expect(ignored).toEqual([
    '/haproxy.cfg:2 maxconn 100',
    '/haproxy.cfg:6 timeout queue',
    '/haproxy.cfg:8 listen stats',
    '/haproxy.cfg:13 balance roundrobin',
    '/haproxy.cfg:15 slowstart 30s',
    '/haproxy.cfg:16 weight 100',
    '/haproxy.cfg:21 listen sync',
  ]);
});

it('does not count the lines about the process and its log', () => {
  const text =
    'global\ndaemon\nuser haproxy\nlog /dev/log local0\nnbthread 1\ndefaults\noption tcplog\noption dontlognull\n';
  expect(ignoredOfHaproxy(text, String).map(({ was }) => was)).toEqual(['nbthread 1']);
});

it('lists services that are no part of the cluster, and PgBouncer, whose file is not read', () => {
  const db = hostOf(container('db'), 'pgbouncer');
  const client = hostOf(container('client'));
  const lb = hostOf(container('lb'));
  expect(
    ignoredServices([db, client, lb], [{ ref: { via: 'docker', id: 'db' } }, { ref: { via: 'docker', id: 'lb' } }]),
  ).toMatchObject([
    { at: 'db', was: 'PgBouncer' },
    { at: 'client', was: 'debian' },
  ]);
});

it('lists a service that has failed, and no job that has done its work', () => {
  const containers = [container('db'), container('lb', { exitCode: 1 }), container('job', { exitCode: 0 })];
  expect(failedServices(containers)).toMatchObject([{ at: 'lb', was: 'exit code 1' }]);
});

it('names keys of the dynamic configuration without their values', () => {
  expect(ignoredOfPatroni(['pg_cluster'])).toMatchObject([{ at: 'GET /config', was: 'pg_cluster' }]);
});

const PATRONI_YML = `name: a
consul: { host: 127.0.0.1:8500, checks: [serfHealth] }
bootstrap: { dcs: { ttl: 30 } }
postgresql:
  listen: 0.0.0.0:5432
  authentication: { superuser: { password: secret } }
  parameters:
    work_mem: 64MB
`;

it("lists the lines of the members' own files that a run does not consider, without their values", () => {
  const names = ['PATRONI_SUPERUSER_PASSWORD', 'PATRONI_ETCD3_HOSTS', 'PATRONI_LOG_LEVEL'];
  const env = names.map((name) => ({ name, value: 'secret', file: '', line: 1 }));
  const files = (text: string) => [{ ownPath: '/patroni.yml', text } as HostFile];
  const members = [
    { container: container('db-a'), env: [], files: files(PATRONI_YML) },
    { container: container('db-b'), env, files: files(`${PATRONI_YML}tags: { nosync: true }`) },
    { container: container('db-c'), env: [], files: [] },
  ];
  expect(ignoredOfMembers(members).map(({ at, was }) => `${at} ${was}`)).toEqual([
    'db-a, db-b /patroni.yml:2 consul.checks',
    'db-a, db-b /patroni.yml:8 postgresql.parameters.work_mem',
    'db-b /patroni.yml:9 tags.nosync',
    'db-b PATRONI_LOG_LEVEL',
    'db-c patroni.yml',
  ]);
});
