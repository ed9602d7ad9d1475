import { expect, it } from 'vitest';
import { ignoredOfHaproxy, ignoredOfPatroni } from './ignored.js';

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

it('names keys of the dynamic configuration without their values', () => {
  expect(ignoredOfPatroni(['pg_cluster'])).toMatchObject([{ at: 'GET /config', was: 'pg_cluster' }]);
});
