import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert, describe, expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { readHosts } from '../../deployment/sources/hosts/read-hosts.js';
import { importWithDefaults } from '../../deployment/sources/import-stack.js';
import { parseImported } from '../../deployment/sources/parse-imported.js';
import type { Replacement } from '../../deployment/sources/testing/three-nodes.js';
import { promisesOf } from '../../verdict/hazards/promises.js';
import type { Warning } from '../rule.js';
import { describeCluster, formatCluster } from '../../audit/cluster/describe.js';
import { configurationOf } from '../../deployment/input/configuration.js';
import { warningsOf } from '../weigh/configuration.js';
import { diagnose } from '../../audit/findings/diagnose.js';
import { readInput, type Input, type InputOptions } from '../../deployment/input/input.js';
import { placeOf } from '../../deployment/input/places.js';
import type { Observation } from '../../audit/result.js';
import { sampleHosts } from '../testing/hosts.js';
import { auditFiles, makeFix } from '../testing/make-fix.js';
import { WAY_STEPS } from '../testing/way-steps.js';
import { FOR_READS, readWay, replaceIn, WAYS } from '../testing/ways.js';

const OF_THE_WAY = /^(virtual-ip|pooler-|write|hba-application|single-proxy|postgres-listen|\w+-address)/;

const isOfWay = ({ about, isGuess }: Warning): boolean => OF_THE_WAY.test(about) && !isGuess;

async function wayWarnings(input: Input): Promise<Warning[]> {
  return (await warningsOf(input, {})).filter(isOfWay);
}

const release = (version: string): InputOptions => ({ running: { 'vip-manager': version } });
const hba = (file: string, ...lines: string[]): Replacement => [file, 'host all all all md5', lines.join('\n    - ')];
const weight = (value: number): Replacement => ['k', 'weight 0', `weight ${value}`];
const script = (text: string): Replacement => ['k', /script ".*"/, `script "${text}"`];
const added = (file: string, line: string): Replacement => [file, 'state BACKUP', `state BACKUP\n  ${line}`];
const REPLICATION = 'host replication all all md5';
const NO_TRACKS: Replacement = ['k', /  track_script \{[^}]*\}\n/, ''];
const OLD_NAMES: Replacement[] = [
  ['vip', 'trigger-key', 'key'],
  ['vip', 'trigger-value', 'nodename'],
];
const ONE_ENDPOINT: Replacement = ['vip', /,http.*/, ''];
const SOCKET: Replacement = ['p', '127.0.0.1', '/run'];

type Way = keyof typeof WAYS;
/** The rule, the line, and `fails` if it rules out the RTO, or else its severity. */
type Mistake = [name: string, way: Way, planted: Replacement[], expected: string, says: string, options?: InputOptions];

const MISTAKES: Mistake[] = [
  [
    'tracks nothing',
    'keepalived',
    [NO_TRACKS],
    'virtual-ip k1.conf:9 fails',
    'writes fail while db2 or db3 is the leader',
  ],
  [
    'checks /health',
    'keepalived',
    [['k', '/primary', '/health']],
    'virtual-ip k1.conf:5 fails',
    'does not tell a replica',
  ],
  ['checks without -f', 'keepalived', [['k', '-sf', '-s']], 'virtual-ip k1.conf:5 fails', 'does not tell a replica'],
  ['checks pg_isready', 'keepalived', [script('/usr/bin/pg_isready')], 'virtual-ip k1.conf:5 fails', 'does not tell'],
  [
    "checks Patroni's process",
    'keepalived',
    [script('/usr/bin/pgrep patroni')],
    'virtual-ip k1.conf:5 fails',
    'does not tell',
  ],
  [
    'checks /replica',
    'keepalived',
    [['k', '/primary', '/replica']],
    'virtual-ip k1.conf:5 fails',
    'fails on a host that should',
  ],
  [
    'checks a closed port',
    'keepalived',
    [['k2', '8008', '8009']],
    'virtual-ip k2.conf:5 fails',
    'while db2 is the leader',
  ],
  ['checks with TLS', 'keepalived', [['k', 'http:', 'https:']], 'virtual-ip k1.conf:5 fails', 'under every leader'],
  [
    'checks one node from all',
    'keepalived',
    [['k', '127.0.0.1', '192.0.2.11']],
    'virtual-ip k2.conf:5 fails',
    'db2 or db3',
  ],
  [
    'checks a loopback without Patroni',
    'keepalived',
    [['db3', '0.0.0.0:8008', '192.0.2.13:8008']],
    'virtual-ip k3.conf:5 fails',
    'db3',
  ],
  [
    'weighs too little for one node',
    'keepalived',
    [weight(15)],
    'virtual-ip k1.conf:7 fails',
    'while db3 is the leader',
  ],
  ['weighs just the difference', 'keepalived', [weight(20)], 'virtual-ip k1.conf:7 fails', 'priority 110, against 110'],
  [
    'weighs without preemption',
    'keepalived',
    [weight(50), added('k', 'nopreempt')],
    'virtual-ip k1.conf:11 fails',
    'nopreempt',
  ],
  [
    'weighs beside priority 255',
    'keepalived',
    [weight(50), ['k1', '110', '255']],
    'virtual-ip k1.conf:7 fails',
    'ignores chk',
  ],
  [
    'checks one node without its TLS',
    'keepalived',
    [['db3', 'restapi:', '$&\n  certfile: /c.pem']],
    'virtual-ip k3.conf:5 fails',
    'db3',
  ],
  [
    'is strict in spite of accept, and has other passwords',
    'balancers',
    [['k', 'script_user root', 'vrrp_strict'], added('k', 'accept'), ['k2', 'CANARYvr', 'CANARYxy']],
    'virtual-ip k1.conf:11 fails',
    'firewall',
  ],
  ['is strict', 'keepalived', [['k', 'script_user root', 'vrrp_strict']], 'virtual-ip k1.conf:2 fails', 'firewall'],
  [
    'has no router id',
    'keepalived',
    [['k3', 'virtual_router_id 51', '']],
    'virtual-ip k3.conf:9 fails',
    'does not start',
  ],
  [
    'is deaf beside weights',
    'keepalived',
    [weight(50), ['k3', 'id 51', 'id 52']],
    'virtual-ip k3.conf:12 fails',
    'virtual_router_id',
  ],
  [
    'is deaf without harm',
    'keepalived',
    [['k3', 'id 51', 'id 52']],
    'virtual-ip k3.conf:12 advice',
    'only their checks',
  ],
  [
    'has another address on a node',
    'keepalived',
    [['k3', '.100', '.101']],
    'virtual-ip k3.conf:20 fails',
    'another address',
  ],
  [
    'may be moved by a callback',
    'keepalived',
    [NO_TRACKS, ['db', '  data_dir', '  callbacks: { on_role_change: /a.sh }\n$&']],
    'virtual-ip k1.conf:9 no-failover',
    'tracks nothing',
  ],
  [
    'leads to an address without PostgreSQL',
    'keepalived',
    [['db2', '0.0.0.0:5432', '192.0.2.12:5432']],
    'postgres-listen db2.yml:12 fails',
    'the virtual IP 192.0.2.100',
  ],

  ['ignores HAProxy', 'balancers', [NO_TRACKS], 'virtual-ip k1.conf:9 no-failover', "when the holder's HAProxy dies"],
  [
    'tracks an undefined script',
    'balancers',
    [['k', '    chk', '    chk_haproxy']],
    'virtual-ip k1.conf:23 no-failover',
    'chk_haproxy, which no block',
  ],
  [
    'defines its script too late',
    'balancers',
    [['k', /(vrrp_script[^}]*\}\n)(.*)/s, '$2$1']],
    'virtual-ip k1.conf:18 no-failover',
    'no block above',
  ],
  ['weighs too little', 'balancers', [weight(-5)], 'virtual-ip k1.conf:7 no-failover', 'priority 105, against 100'],
  [
    'weighs an unknown script too little',
    'balancers',
    [weight(2), script('/opt/a.sh')],
    'virtual-ip k1.conf:7 no-failover',
    'too small',
  ],
  [
    'tracks its own process',
    'balancers',
    [['k', '-0 haproxy', '-0 keepalived']],
    'virtual-ip k1.conf:5 no-failover',
    'a dead HAProxy',
  ],
  [
    'has other passwords',
    'balancers',
    [['k2', 'CANARYvr', 'CANARYxy']],
    'virtual-ip k2.conf:17 no-failover',
    '`auth_pass` differs',
  ],
  [
    'has other adverts',
    'balancers',
    [['k2', 'int 1', 'int 2']],
    'virtual-ip k2.conf:14 no-failover',
    'two hosts take the address',
  ],
  [
    'has other router ids',
    'balancers',
    [['k2', 'id 51', 'id 52']],
    'virtual-ip k2.conf:12 no-failover',
    '`virtual_router_id` differs',
  ],
  [
    'has other versions',
    'balancers',
    [added('k2', 'version 3')],
    'virtual-ip k2.conf:11 no-failover',
    '`vrrp_version` differs',
  ],
  [
    'has other addresses',
    'balancers',
    [['k2', '.100', '.101']],
    'virtual-ip k2.conf:20 no-failover',
    'another address',
  ],
  [
    'has HAProxy on the loopback',
    'balancers',
    [['h', ':5000', '127.0.0.1:5000']],
    'virtual-ip h.cfg:3 fails',
    'binds port 5000 on the loopback',
  ],
  [
    "has HAProxy on its host's address",
    'unicast',
    [['h', ':5000', '192.0.2.31:5000']],
    'virtual-ip h.cfg:3 fails',
    'on 192.0.2.31',
  ],
  ['has a wrong peer', 'unicast', [['k1', '.32', '.42']], 'virtual-ip k1.conf:17 no-failover', '`unicast_peer` lacks'],
  [
    'has unicast on one host',
    'unicast',
    [['k2', /  unicast_peer[^}]*\}\n/, '']],
    'virtual-ip k2.conf:9 no-failover',
    '`unicast_peer` lacks',
  ],
  [
    "has the other host's unicast lines",
    'unicast',
    [
      ['k2', '.31', '.3x'],
      ['k2', '.32', '.31'],
      ['k2', '.3x', '.32'],
    ],
    'virtual-ip k2.conf:15 no-failover',
    'unicast_src_ip',
  ],
  [
    'has unicast in strict mode',
    'unicast',
    [['k', 'script_user root', 'vrrp_strict']],
    'virtual-ip k1.conf:2 fails',
    'does not start',
  ],

  [
    'follows another key',
    'managers',
    [['vip', 'service', 'pg']],
    'virtual-ip vip1.yml:6 fails',
    'the leader key is /service/shop/leader',
  ],
  [
    'lacks the slash',
    'managers',
    [['vip', ' /service', ' service']],
    'virtual-ip vip1.yml:6 fails',
    'without the first slash',
  ],
  [
    'has a slash at the end',
    'managers',
    [['vip2', '/leader', '/leader/']],
    'virtual-ip vip2.yml:6 fails',
    'while db2 is the leader',
  ],
  [
    'has no key',
    'managers',
    [['vip', 'trigger-key', 'trigger_key']],
    'virtual-ip vip1.yml:1 fails',
    'does not start without `trigger-key`',
  ],
  ['has no netmask', 'managers', [['vip3', 'netmask: 24', '']], 'virtual-ip vip3.yml:1 fails', '`netmask`'],
  [
    'waits for a stranger',
    'managers',
    [['vip2', 'db2', 'db2.example']],
    'virtual-ip vip2.yml:7 fails',
    "db2.example, which is no member's name",
  ],
  ['is a copy', 'managers', [['vip2', 'db2', 'db1']], 'virtual-ip vip2.yml:7 fails', 'on db2 waits for the leader db1'],
  ['has another ip', 'managers', [['vip3', '.100', '.101']], 'virtual-ip vip3.yml:1 fails', 'another address'],
  ['has one endpoint', 'managers', [ONE_ENDPOINT], 'virtual-ip vip1.yml:5 outage', 'only one member of the DCS'],
  [
    "has one endpoint, on a node's host",
    'managers',
    [ONE_ENDPOINT, ['', /2\.2(\d)/g, '2.1$1']],
    'virtual-ip vip2.yml:5 fails',
    'on db1',
  ],
  ['asks the port for peers', 'managers', [['vip', /2379/g, '2380']], 'virtual-ip vip1.yml:5 fails', 'no endpoint'],
  [
    'asks a loopback without etcd',
    'managers',
    [['vip', /dcs-endpoints.*\n/, '']],
    'virtual-ip vip1.yml:4 fails',
    'no endpoint',
  ],
  [
    'asks without TLS',
    'managers',
    [['db', 'etcd3:', 'etcd3:\n  protocol: https']],
    'virtual-ip vip1.yml:5 fails',
    'without TLS',
  ],
  [
    'asks Consul',
    'managers',
    [['vip', 'type: etcd', 'type: consul']],
    'virtual-ip vip1.yml:4 fails',
    'Patroni uses etcd',
  ],
  [
    'has an unknown type',
    'managers',
    [['vip', 'type: etcd', 'type: zookeeper']],
    'virtual-ip vip1.yml:4 fails',
    'does not start',
  ],
  [
    'speaks the other API',
    'managers',
    [['db', 'etcd3:', 'etcd:']],
    'virtual-ip vip1.yml:4 fails',
    'by the v3 API',
    release('3.0.0'),
  ],
  ['has names that 5.0 lacks', 'managers', OLD_NAMES, 'virtual-ip vip1.yml:6 advice', 'only up to release 4.2'],
  ['has those names in 5.0', 'managers', OLD_NAMES, 'virtual-ip vip1.yml:6 fails', 'no longer reads', release('5.0.0')],
  [
    'defeats failsafe mode',
    'managers',
    [],
    'virtual-ip vip1.yml:4 outage',
    'even with failsafe_mode',
    release('5.0.0'),
  ],
  [
    'stays on an isolated leader in release 4, which reads the old names',
    'managers',
    OLD_NAMES,
    'virtual-ip vip1.yml:4 outage',
    'cut off from etcd',
    release('4.2.0'),
  ],
  [
    'has one wrong key in 5.0',
    'managers',
    [['vip2', 'service', 'pg']],
    'virtual-ip vip2.yml:6 fails',
    'another key',
    release('5.0.0'),
  ],
  [
    'needs the DCS in release 1',
    'managers',
    [['db', 'etcd3:', 'etcd:'], ...OLD_NAMES],
    'virtual-ip vip1.yml:4 outage',
    'removes the virtual IP',
    release('1.0.2'),
  ],
  [
    'needs the DCS, beside a REST API elsewhere',
    'managers',
    [
      ['db', /8008/g, '8010'],
      ['db3', '0.0.0.0', '192.0.2.13'],
    ],
    'virtual-ip vip1.yml:4 outage',
    'removes the virtual IP',
    release('5.0.0'),
  ],
  [
    'needs the DCS, beside client certificates',
    'managers',
    [['db', 'restapi:', '$&\n  certfile: /c.pem\n  verify_client: required']],
    'virtual-ip vip1.yml:4 outage',
    'removes the virtual IP',
    release('5.0.0'),
  ],
  [
    'has only the type for Patroni',
    'managers',
    [['vip', 'type: etcd', 'type: patroni']],
    'virtual-ip vip1.yml:7 fails',
    'HTTP status',
  ],
  ['asks /health', 'askers', [['vip', '/leader', '/health']], 'virtual-ip vip2.yml:6 fails', 'replicas pass too'],
  [
    'asks all Patronis',
    'askers',
    [['vip', /http.*/, [1, 2, 3].map((n) => `http://192.0.2.1${n}:8008`).join()]],
    'virtual-ip vip2.yml:5 fails',
    'only its first endpoint',
  ],
  ['takes a name for a status', 'askers', [['vip1', '200', 'db1']], 'virtual-ip vip1.yml:7 fails', 'HTTP status'],
  [
    'asks Patroni for the key',
    'askers',
    [['vip', ' /leader', ' /service/shop/lock']],
    'virtual-ip vip1.yml:6 fails',
    'no node passes',
  ],
  [
    'asks Patroni without TLS',
    'askers',
    [['db', 'restapi:', 'restapi:\n  certfile: /c.pem']],
    'virtual-ip vip1.yml:5 fails',
    'does not answer',
  ],
  [
    "is Patroni's address",
    'managers',
    [['db1', '192.0.2.11:8008', '192.0.2.100:8008']],
    'rest-address db1.yml:5 outage',
    '192.0.2.100, which is the virtual IP',
  ],

  [
    'shares its port with reads',
    'haproxy',
    [['h2.cfg', '', FOR_READS.replace('5001', '5000')]],
    'writes-to-replicas h2.cfg:3 fails',
    'binds port 5000',
  ],
  [
    'names a node',
    'central',
    [['p', '30 port=5000', '11']],
    'pooler-fixed-node p.ini:2 fails',
    'stays with db1',
    { entry: 'pgbouncer' },
  ],
  [
    'names a node, without HAProxy',
    'central',
    [
      ['p', '30 port=5000', '11'],
      ['h', /.*/s, ''],
    ],
    'pooler-fixed-node p.ini:2 fails',
    'while db2 or db3 is the leader',
  ],
  [
    'names all nodes',
    'pooled',
    [['p', '127.0.0.1', '192.0.2.11,192.0.2.12,192.0.2.13']],
    'pooler-fixed-node p.ini:2 fails',
    'in turn',
  ],
  [
    'goes to the port for reads',
    'central',
    [['p', '5000', '5001']],
    'writes-to-replicas p.ini:2 fails',
    'port 5001, which is for reads',
  ],
  [
    'goes to the port for reads at the virtual IP',
    'balancers',
    [
      ['h', /$/, FOR_READS],
      ['p.ini', '', WAYS.central['p.ini'].replace('30 port=5000', '100 port=5001')],
    ],
    'writes-to-replicas p.ini:2 fails',
    'for reads',
  ],
  [
    'listens on another port',
    'pooled',
    [['p', '6432', '6543']],
    'write-servers h.cfg:6 fails',
    "PostgreSQL's or PgBouncer's",
  ],
  [
    'listens on the loopback',
    'pooled',
    [['p', '*', 'localhost']],
    'pooler-address p.ini:4 fails',
    'to which HAProxy connects',
  ],
  [
    'listens only on its socket',
    'pooled',
    [['p', 'listen_addr = *', '']],
    'pooler-address p.ini:3 fails',
    'does not listen',
  ],
  [
    'listens beside the virtual IP',
    'managedPoolers',
    [['p', '*', '192.0.2.11']],
    'pooler-address p.ini:4 fails',
    'the virtual IP',
  ],
  [
    'connects to a closed port',
    'pooled',
    [['p', '5432', '5433']],
    'pooler-address p.ini:2 fails',
    'neither PostgreSQL nor',
  ],
  ["has PostgreSQL's port", 'managedPoolers', [['p', '6432', '5432']], 'pooler-address p.ini:5 fails', 'cannot listen'],
  ['has a broken line', 'pooled', [['p', 'auth_type =', 'auth_type']], 'pooler-address p.ini:6 fails', 'cannot read'],
  ['connects to itself', 'pooled', [['p', '5432', '6432']], 'pooler-address p.ini:2 fails', 'in a loop'],
  [
    'looks for the socket elsewhere',
    'pooled',
    [['p', '127.0.0.1', '/tmp']],
    'pooler-address p.ini:2 fails',
    'unix_socket_directories',
  ],
  [
    'connects to a loopback without PostgreSQL',
    'pooled',
    [['db3', '0.0.0.0:5432', '192.0.2.13:5432']],
    'postgres-listen db3.yml:12 fails',
    'the loopback',
  ],

  [
    'lacks a line on one node',
    'haproxy',
    [hba('db', 'host shop app 198.51.100.0/24 md5', 'host all all 192.0.2.0/24 md5'), ['db3', /.*app.*\n/, '']],
    'hba-application db3.yml:19 no-failover',
    'app from 198.51.100.0/24, although it does on db1 and db2',
  ],
  [
    'has a narrower network on one node',
    'haproxy',
    [hba('db2', 'host all all 192.0.2.0/24 md5')],
    'hba-application db2.yml:19 no-failover',
    'from everywhere',
  ],
  [
    "lacks PgBouncer's loopback",
    'pooled',
    [hba('db', 'host all all 192.0.2.0/24 md5', REPLICATION)],
    'hba-application db1.yml:19 fails',
    'from the loopback',
  ],
  [
    "has peer for PgBouncer's socket",
    'pooled',
    [SOCKET, hba('db', 'local all all peer', 'host all all all md5')],
    'hba-application db1.yml:20 no-failover',
    'from the socket',
  ],
  [
    "lacks the holder's own address",
    'managedProxies',
    [hba('db', 'host all all 127.0.0.1/32 md5', 'host all all 198.51.100.0/24 md5')],
    'hba-application db1.yml:19 fails',
    'from db1',
  ],
  [
    'demands TLS of a PgBouncer without',
    'pooled',
    [
      ['p', 'auth_type', 'server_tls_sslmode = disable\n$&'],
      ['db', '/run }', '/run, ssl: on }'],
      hba('db', 'hostssl all all all md5'),
    ],
    'hba-application db1.yml:19 fails',
    'without TLS',
  ],
];

const SOUND: [name: string, way: Way, changed: Replacement[], options?: InputOptions][] = [
  ...(Object.keys(WAYS) as Way[]).map((way): (typeof SOUND)[number] => ['as it is', way, []]),
  ['with enough weight', 'keepalived', [weight(-21)]],
  ['with an unknown script', 'keepalived', [script('/opt/leader.sh')]],
  [
    'with one file for all hosts',
    'keepalived',
    [
      ['k2', /.*/s, ''],
      ['k3', /.*/s, ''],
    ],
  ],
  ['without preemption', 'balancers', [added('k', 'nopreempt')]],
  ['with equal priorities and a small weight', 'balancers', [weight(2), ['k1', '110', '100']]],
  ['with other adverts in version 3', 'balancers', [added('k', 'version 3'), ['k2', 'int 1', 'int 2']]],
  ['with passwords that differ after 8 characters', 'balancers', [['k2', 'CANARYvr', 'CANARYvr2']]],
  ['with HAProxy on the virtual IP alone', 'balancers', [['h', ':5000', '192.0.2.100:5000']]],
  ['with a script that moves the address', 'balancers', [['k', /virtual_ipaddress[^}]*\}/, 'notify_master /claim']]],
  ['with a placeholder for the name', 'managers', [['vip', /db\d/, '"{{ inventory_hostname }}"']]],
  ["with the hosts' names", 'managers', [['vip', /trigger-value.*/, '']]],
  [
    'with the member of its own host',
    'managers',
    [
      ['db', /2\.2(\d)/g, '2.1$1'],
      ['vip', /http.*/, 'http://127.0.0.1:2379'],
    ],
  ],
  ['with PostgreSQL on both addresses', 'managers', [['db', /0\.0\.0\.0(:5432\n.*?(192[\d.]+))/, '$2,192.0.2.100$1']]],
  ['that a node announces for its PostgreSQL', 'managers', [['db2', '192.0.2.12:5432', '192.0.2.100:5432']]],
  ['in release 5', 'askers', [], release('5.0.0')],
  ["with HAProxy on another host's address", 'managedProxies', [['h', ':5000', '192.0.2.30:5000']]],
  ['with reads on another address', 'haproxy', [['h2.cfg', '', FOR_READS.replace(':5001', '192.0.2.31:5000')]]],
  [
    'by the socket',
    'pooled',
    [SOCKET, hba('db', 'local all postgres peer', 'local all all md5', 'host all all all md5')],
  ],
  [
    'with a needless line on one node',
    'haproxy',
    [hba('db', 'host all all 192.0.0.0/8 md5'), ['db1', '  pg_hba:', '$&\n    - host shop app 192.168.1.0/24 md5']],
  ],
];

describe('the walk of a write', () => {
  const made: string[] = [];
  const tried = new Set<string>();

  it.for(MISTAKES)('finds and fixes a way that %s (%s)', async ([, way, planted, expected, says, options]) => {
    const input = await readWay(WAYS[way], planted, options);
    const before = await warningsOf(input, {});
    const warnings = before.filter(isOfWay);
    const found = warnings.map(({ about, cause, rulesOut, severity }) =>
      [about, cause && placeOf(input, cause)?.split('/').at(-1), rulesOut ? 'fails' : severity].join(' '),
    );
    expect(found, warnings.map(({ text }) => text).join('\n')).toEqual([expected]);
    expect(warnings[0]?.text).toContain(says);
    expect(warnings[0]?.title).toMatch(/^.{9,59}[^.]$/);
    expect(JSON.stringify(warnings)).not.toMatch(/CANARY|\.twin/);
    // Many mistakes have the same fix, which is made once on each way.
    const fix = JSON.stringify([way, warnings[0]?.fix?.edits]);
    if (tried.has(fix)) return;
    tried.add(fix);
    const setup = { texts: replaceIn(WAYS[way], planted), options };
    made.push(
      ...(await makeFix({ setup, before, rule: warnings[0]?.about ?? '', audit: auditFiles, steps: WAY_STEPS })),
    );
  });

  it('has made every step by hand for one of those mistakes', () => {
    expect(Object.keys(WAY_STEPS).filter((sentence) => !made.includes(sentence))).toEqual([]);
  });

  it.for(SOUND)('passes a way %s (%s)', async ([, way, changed, options]) => {
    expect((await wayWarnings(await readWay(WAYS[way], changed, options))).map(({ text }) => text)).toEqual([]);
  });

  it('finds the same in the stack file, at its line there', async () => {
    const { imported } = await readWay(WAYS.keepalived, [weight(15)]);
    const directory = mkdtempSync(join(tmpdir(), 'way-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const text = stringify(imported?.stack);
    writeFileSync(join(directory, 'stack.yaml'), text);
    const input = await readInput({ stack: join(directory, 'stack.yaml') });
    const [warning] = await wayWarnings(input);
    assert(warning?.cause);
    expect(warning.rulesOut).toBe('rto');
    expect(text.split('\n')[Number(placeOf(input, warning.cause)?.split(':').at(-1)) - 1]).toContain('weight 15');
  });

  it('warns of a single proxy where the hosts show that there is no other', async () => {
    const { hosts } = await sampleHosts({
      programs: (usual, host) => usual.filter(({ name }) => name !== 'haproxy' || host === 'db1'),
    });
    const imported = await importWithDefaults({ hosts: await readHosts(hosts, {}) });
    const warnings = await wayWarnings({ stack: await parseImported(imported, {}), imported });
    expect(warnings).toMatchObject([
      { about: 'single-proxy', text: expect.stringContaining('runs on db1') as string, rulesOutIn: ['host-lost'] },
      { about: 'single-proxy', severity: 'outage', rulesOut: undefined },
    ]);
  }, 30_000);

  it('finds the fixed node of a stack without programs', async () => {
    const { stack } = await readWay(WAYS.haproxy);
    const layout = { nodes: {}, poolerHosts: ['patroni2'] };
    const warnings = await wayWarnings({ stack: { ...stack, programs: undefined, layout } });
    expect(warnings).toMatchObject([
      { about: 'pooler-fixed-node', text: expect.stringContaining('stays with db2') as string },
    ]);
  });

  it.for([
    [
      'never works',
      [['vip', 'service', 'pg']],
      { kind: 'no-cluster', drill: 'switchover', situations: ['handover'], sign: 'no-way-in' },
    ],
    [
      'misses a leader',
      [['vip2', 'db2', 'db9']],
      { kind: 'outage', drill: 'switchover', situations: ['handover'], lastsUntilHeal: true },
    ],
    [
      'needs one member',
      [ONE_ENDPOINT],
      { kind: 'outage', drill: 'etcd-leader-loss', situations: ['dcs-member-gone'], lastsUntilHeal: true },
    ],
  ] satisfies [string, Replacement[], Partial<Observation>][])(
    'explains a twin whose way %s',
    async ([, planted, harm]) => {
      const warnings = await wayWarnings(await readWay(WAYS.managers, planted));
      const [diagnosis] = diagnose(warnings, [{ value: 1, ...harm } as Observation]);
      expect(diagnosis?.warning.about).toBe('virtual-ip');
    },
  );
});

describe('the real way', () => {
  it('decides whether writes go on without the DCS', async () => {
    const failsafe: Replacement = ['db', 'ttl: 30', 'failsafe_mode: true'];
    const promised = async (way: Way, version: string): Promise<boolean> =>
      promisesOf(await configurationOf(await readWay(WAYS[way], [failsafe], release(version)))).writesWithoutDcs;
    expect([await promised('managers', '4.2.0'), await promised('managers', '5.0.0')]).toEqual([true, false]);
    expect(await promised('askers', '5.0.0')).toBe(true);
  });

  it.for([
    ['managers', [], /^with ttl 30 s, /, undefined],
    ['keepalived', [], /ttl 30 s and 5\.\d+ s for keepalived/, undefined],
    ['keepalived', [['k', 'interval 2', 'interval 10\n  rise 3']], /and 33\.\d+ s for keepalived/, 'rto'],
    ['balancers', [['k', 'int 1', 'int 20']], /and 62\.6 s for keepalived/, 'rto'],
  ] satisfies [Way, Replacement[], RegExp, unknown][])(
    'bounds a failover: %#',
    async ([way, changed, says, rulesOut]) => {
      const warnings = await warningsOf(await readWay(WAYS[way], changed), { rtoMs: 55_000 });
      const slow = warnings.find(({ about }) => about === 'slow-failover');
      expect([slow?.text, slow?.rulesOut]).toEqual([expect.stringMatching(says), rulesOut]);
      expect(slow?.text).not.toMatch(/HAProxy|health check/);
    },
  );

  it.for([
    ['interval 10\n  rise 3', 6],
    ['interval 3\n  rise 6', 7],
  ] as const)("blames the larger factor of keepalived's check, on every host: %j", async ([check, line]) => {
    const input = await readWay(WAYS.keepalived, [['k', 'interval 2', check]]);
    const slow = (await warningsOf(input, { rtoMs: 45_000 })).find(({ about }) => about === 'slow-failover');
    const places = [slow?.cause ?? [], slow?.otherCauses ?? []].flat().map((one) => placeOf(input, one));
    expect(places.map((place) => place?.split('/').at(-1)).toSorted()).toEqual(
      [1, 2, 3].map((n) => `k${n}.conf:${line}`),
    );
  });

  it.for([
    ['central', 'server_login_retry = 40', 30, /ttl 30 s and 40 s for PgBouncer to try again/, 'p.ini:8'],
    ['central', '', 45, /ttl 30 s and 15 s for PgBouncer to try again/, 'p.ini:3'],
    ['central', 'server_login_retry = 1', 30, /ttl 30 s and PgBouncer's timers/, undefined],
    // The PgBouncer of a new leader has had no failed connection.
    ['pooled', 'server_login_retry = 40', 30, /^(?!.*PgBouncer).*ttl 30 s/, undefined],
  ] satisfies [Way, string, number, RegExp, string | undefined][])(
    "blames PgBouncer's pause where it makes a failover slow: %s, %s",
    async ([way, line, rtoS, says, place]) => {
      const input = await readWay(WAYS[way], [['p.ini', /$/, `${line}\n`]]);
      const slow = (await warningsOf(input, { rtoMs: rtoS * 1000 })).find(({ about }) => about === 'slow-failover');
      assert(slow?.cause);
      expect(slow.text).toMatch(says);
      expect(/p\.ini:\d+/.exec(placeOf(input, slow.cause) ?? '')?.[0]).toBe(place);
      expect(JSON.stringify(slow.fix?.edits).includes('server_login_retry = 1')).toBe(place !== undefined);
    },
  );

  it.for([
    ['haproxy', 'HAProxy (single point of failure) → PostgreSQL (of the leader)'],
    ['balancers', 'keepalived 192.0.2.100 (on 2 hosts) → HAProxy (on 2 hosts) → PostgreSQL (of the leader)'],
    [
      'managedPoolers',
      'vip-manager 192.0.2.100 (on db1, db2, db3) → PgBouncer (on db1, db2, db3) → PostgreSQL (of the leader)',
    ],
    ['nodes', 'PostgreSQL (by a list of all nodes)'],
  ] satisfies [Way, string][])('is drawn: %s', async ([way, hops]) => {
    const input = await readWay(WAYS[way]);
    const picture = describeCluster(input, await warningsOf(input, {}));
    assert(picture);
    expect(formatCluster(picture).at(-1)).toBe(`The connection path for writes: ${hops}`);
    expect(picture.assumptions.some((text) => text.includes('single point of failure'))).toBe(way === 'haproxy');
  });
});

it('blames the line of each host that has a mistake of its own', async () => {
  const input = await readWay(WAYS.managers, [
    ['vip2', 'db2', 'db2.example'],
    ['vip3', 'db3', 'db3.example'],
  ]);
  const otherCauses = (await wayWarnings(input))[0]?.otherCauses ?? [];
  expect(otherCauses.map((setting) => /vip\d/.exec(placeOf(input, setting) ?? '')?.[0])).toEqual(['vip2', 'vip3']);
});
