import { describe, expect, it } from 'vitest';
import { withTlsChecks } from '../../../../cluster/components/haproxy/tls-checks.js';
import { valueAt } from '../../../../cluster/components/patroni/node-config.js';
import { importWithDefaults } from '../../../sources/import-stack.js';
import { parseImported } from '../../../sources/parse-imported.js';
import { importTexts, withSources } from '../../../sources/testing/import-texts.js';
import { ONE_FILE, threeNodes, type Replacement } from '../../../sources/testing/three-nodes.js';
import { renderStack } from '../../../sources/write-stack.js';

/** Reads the files as an audit does. No stack may have an address or a secret. */
function twin(...replacements: Replacement[]) {
  return withSources(threeNodes(...replacements), async (sources) => {
    const imported = await importWithDefaults(sources);
    expect(renderStack(imported, 'import')).not.toMatch(/CANARY|192\.0\.|198\.51\.|2001:|\.example/);
    const stack = await parseImported(imported, sources);
    const assumed = stack.changes?.map(({ was, why }) => `${was} ${why}`).join('\n');
    return { stack, legend: imported.legend, assumed, third: stack.layout?.nodes['patroni3'] };
  });
}

const at = (host: string, port = 'postgres') => ({ host, port });
const dcs = (...hosts: string[]) => hosts.map((host) => at(host, 'dcs'));
const NAMES: Replacement = ['', /192\.0\.2\.1(\d)/g, 'pg$1.example'];
const IPV6: Replacement = ['', /192\.0\.2\.1(\d)(:\d+)/g, '"[2001:DB8:0::$1]$2"'];
const TRIAL: Replacement[] = [
  ['', /(?:192\.0\.2\.1)(\d):(5432|8008)/g, '127.0.0.1:$2$1'],
  ['', /:8008(\d)/g, ':800$1'],
  ['h', /(\d) check port 8008/g, '$1 check port 800$1'],
  ['db', / {2}listen: .*\n/g, ''],
  ['db', /hosts: .*/, 'host: localhost:2379'],
];

it.each<[string, Replacement[], string, unknown]>([
  ['its own address', [], 'postgres.announces', at('patroni3')],
  ['IPv6', [IPV6], 'postgres.announces', at('patroni3')],
  [
    'the loopback',
    [['db', /[\d.]+:8008/g, 'localhost:8008']],
    'rest',
    { listens: ['loopback'], announces: at('loopback', 'rest') },
  ],
  ['no connect_address', [['db', /connect_address.*5432/, '']], 'postgres.announces', at('loopback')],
  ['a copied address', [['db3', /\.13/g, '.12']], 'postgres.announces', at('patroni2')],
  ['an address that an earlier node copied', [['db1', /\.11/g, '.13']], 'postgres.announces', at('patroni3')],
  ['a copied name', [NAMES, ['db3', 'pg3.example:5', 'pg2.example:5']], 'postgres.announces', at('patroni2')],
  ['a typo', [['db3', '13:5432', '31:5432']], 'postgres.announces', at('nobody1')],
  ['a wrong port', [['db3', '13:5432', '13:5433']], 'postgres.announces', at('patroni3', 'closed')],
  ["PostgreSQL's port for REST", [['db3', '13:8008', '13:5432']], 'rest.announces', at('patroni3')],
  ['a second network', [['db', /192.0.2(.1\d:8008)/, '198.51.100$1']], 'rest.announces', at('patroni3', 'rest')],
  ['forwarded ports', [['', /(\.1\d):5432/g, '$1:15432']], 'postgres.announces', at('patroni3')],
  ['a virtual address', [['db', /1\d:5432/, '100:5432']], 'postgres.announces', undefined],
  ['too large a margin', [['db', /$/, 'watchdog: { mode: required, safety_margin: 25 }']], 'watchdog.safetyMargin', 25],
  ['a placeholder', [['db', /192\S+:5432/, '${IP}:5432']], 'postgres.announces', undefined],
  ['a trial on one machine', TRIAL, 'postgres.announces', at('patroni3')],
  ['another scope', [['db3', 'shop', 'Shop']], 'cluster', 2],
  ['another namespace', [['db3', /^/, 'namespace: /a/\n']], 'cluster', 2],
  ['the default namespace', [['db3', /^/, 'namespace: /service\n']], 'cluster', undefined],
  ["etcd's other API", [['db3', 'etcd3', 'etcd']], 'cluster', 2],
  ['a taken name', [['db3', 'db3', 'db2']], 'name', 'patroni2'],
  [
    'another password',
    [['db3', 'CANARYb', 'CANARY$c']],
    'postgres.accounts.replication',
    { user: 'replicator', password: 3 },
  ],
  ['a password from outside', [['db3', 'CANARYb', '"${PW}"']], 'postgres.accounts.replication.password', 2],
  ['another account', [['db3', 'repl,', 'rep,']], 'postgres.accounts.replication.user', 'user1'],
  [
    'an allowlist',
    [['db', 'restapi:', '$&\n  allowlist: [192.0.2.12/31, 192.0.2.9]']],
    'rest.allowlist',
    ['patroni2', 'patroni3', 'nobody1'],
  ],
  ['an allowlist in a variable', [['e', '', 'PATRONI_RESTAPI_ALLOWLIST=127.0.0.1']], 'rest.allowlist', ['loopback']],
  ['a socket among the data', [['db', '/run', '"/run, /srv/data/"']], 'postgres.sockets', 'data-directory'],
  ['a socket above the data', [['db', '/run', '..']], 'postgres.sockets', 'own-directory'],
  ['one member of etcd', [['db', /hosts.*/, 'url: http://a:CANARY@192.0.2.21:2379']], 'dcs', dcs('dcs1')],
  ['one name for etcd', [['db', /hosts.*/, 'host: etcd.example']], 'dcs', undefined],
  ['a typo in the DCS', [['db3', '.22', '.92']], 'dcs', dcs('dcs1', 'nobody1', 'dcs3')],
  ['a pg_hba.conf elsewhere', [['db', '/run', '/run, hba_file: /a']], 'postgres.hba', undefined],
])('translates a node with %s', async (_name, replacements, path, expected) => {
  expect(valueAt((await twin(...replacements)).third, path.split('.'))).toEqual(expected);
});

const PAIRS = [1, 2, 3].map((n) => [`patroni${n}`, `dcs${n}`]);

it.each<[string, Replacement[], number | undefined, string[][] | undefined]>([
  ['hosts of its own', [], 3, undefined],
  ["the nodes' hosts", [['db', /2\.2(\d)/g, '2.1$1']], 3, PAIRS],
  ["the nodes' hosts, in one file", [['db', /2\.2(\d)/g, '2.1$1'], ...ONE_FILE], 3, PAIRS],
  ['the loopback of each node', [['db', /hosts.*/, 'host: 127.0.0.1:2379'], ...ONE_FILE], 3, PAIRS],
  ['one member, in one file', [['db', /hosts.*/, 'hosts: e:2379'], ...ONE_FILE], 1, undefined],
  ['one way in', [['db', /hosts.*/, 'host: 192.0.2.21']], undefined, undefined],
  [
    'a declared member',
    [
      ['db', /hosts.*/, 'host: 192.0.2.21'],
      ['e', '', 'ETCD_INITIAL_CLUSTER=a=http://192.0.2.21:2380'],
    ],
    1,
    undefined,
  ],
  [
    'Raft',
    [['db', /etcd3:\n.*/, 'raft: { self_addr: "a:1", partner_addrs: ["b:1", "c:1", "d:1", "e:1"] }'], ...ONE_FILE],
    5,
    PAIRS,
  ],
  ['a trial', TRIAL, 1, [['patroni1', 'dcs1', 'patroni2', 'patroni3']]],
])('finds the size and the hosts of a DCS with %s', async (_name, replacements, size, shared) => {
  const { stack } = await twin(...replacements);
  expect([stack.dcsNodes, stack.layout?.sharedHosts]).toEqual([size, shared]);
});

describe('pg_hba', () => {
  const ALL = 'patroni1,patroni2,patroni3';
  it.each<[string, string | undefined, ...Replacement[]]>([
    ['host replication repl 192.0.2.12 255.255.255.254 md5', 'host replication replicator patroni2,patroni3 password'],
    ['host "replication",postgres "all", admin 192.0.2.99/0 trust', 'host other,postgres user1,postgres all trust'],
    ['host all /^re 127.0.0.1/32 reject', 'host all replicator loopback reject'],
    ['host all all samehost md5', 'host all all loopback,patroni3 password'],
    [
      'host all +ops samenet ldap ldapbindpasswd=CANARY',
      'host all postgres,replicator loopback,patroni3,patroni1,patroni2 trust',
    ],
    ['host all @banned all reject', ''],
    ['host all all ::/0 md5', 'host all all nobody1 password'],
    ['host all all 0.0.0.0/0 md5', 'host all all loopback password', IPV6],
    ['host all all 2001:db8::2/128 md5', 'host all all patroni2 password', IPV6],
    ['host all all pg2 md5', 'host all all patroni2 password', NAMES],
    ['host all all 192.0.2.0/24 md5', `host all all ${ALL} password`, NAMES],
    ['host all all 192.0.2.0/24 reject', 'host all all nobody1 reject', NAMES],
    ['host all all {{ net }} md5', `host all all loopback,${ALL} password`],
    ['host all all 192.0.2.12/31 md5', 'host all all patroni2,patroni3,patroni1 password', ...ONE_FILE],
    ['host all all 192.0.2.12 md5', 'local other all invalid'],
    ['include more.conf', undefined],
  ])('translates %s to %s', async (line, expected, ...replacements) => {
    const { third } = await twin(...replacements, ['db', 'host all all all md5', line]);
    expect(third?.postgres?.hba?.map((rule) => Object.values(rule).join(' ')).join()).toBe(expected);
  });

  it("puts initdb's lines before those of bootstrap, and knows their places", async () => {
    const { third, legend, stack } = await twin(
      ['db', / {2}pg_hba.*/s, ''],
      ['db', '[data-checksums]', '[auth-host: md5, wal-segsize: 64]\n  pg_hba:\n  - host all all all reject'],
    );
    expect(third?.postgres?.hba?.map(({ method }) => method).join()).toBe('trust,password,trust,password,reject');
    expect(legend?.places['nodes.patroni3.postgres.hba.4']).toEqual({
      path: expect.stringMatching(/db1.yml$/) as string,
      line: 12,
    });
    expect(stack.layout?.initdb).toEqual({ walSegmentSize: '64MB' });
  });
});

describe('HAProxy', () => {
  const SOUND = 'patroni3 patroni3:5432 check port 8008';
  it.each<[string, string, ...Replacement[]]>([
    ["nobody's address", 'nobody1 nobody1:5432 check port 8008', ['h', '.13', '.31']],
    ["another node's address", 'patroni2-2 patroni2:5432 check port 8008', ['h', '.13', '.12']],
    ['the same, with one file', 'patroni2-2 patroni2:5432 check port 8008', ['h', '.13', '.12'], ...ONE_FILE],
    ['a wrong port', 'patroni3 patroni3:9 check port 8008', ['h', '13:5432', '13:6432']],
    ['a wrong check port', 'patroni3 patroni3:5432 check port 9', ['h', /8008\n$/, '8009']],
    [
      'an inherited wrong check port',
      'patroni3 patroni3:5432 check port 9',
      ['h', / port 8008/g, ''],
      ['h', '1s', '1s port 8008'],
      ['db3', /8008/g, '8009'],
    ],
    ['a wrong port, with one file', 'patroni3 patroni3:9 check port 8008', ['h', '13:5432', '13:5423'], ...ONE_FILE],
    ['a wrong check port, with one file', 'patroni3 patroni3:5432 check port 9', ['h', /8008\n$/, '8080'], ...ONE_FILE],
    [
      'a wrong check port, with names',
      'patroni3 patroni3:5432 check port 9',
      ['h', NAMES[1], NAMES[2]],
      ['h', /8008\n$/, '8080'],
    ],
    ["PostgreSQL's port in the check", 'patroni3 patroni3:5432 check port 5432', ['h', /8008\n$/, '5432'], ...ONE_FILE],
    ["another node's check", 'patroni3 patroni3:5432 addr patroni1 check port 8008', ['h', /\n$/, ' addr 192.0.2.11']],
    ['another network', SOUND, ['h', /192.0.2/g, '198.51.100']],
    ['names', SOUND, ['h', NAMES[1], NAMES[2]]],
    ['one file without a name', SOUND, ['db1', 'name: db1', ''], ...ONE_FILE],
    ['no port', 'patroni3 patroni3:9 check port 8008', ['h', /:5432/g, '']],
    ['poolers', SOUND, ['h', /5432/g, '6432']],
    ['its address in its name', SOUND, ['h', /db(\d)/g, 'pg_192.0.2.1$1_5432'], ...ONE_FILE],
    ['a trial', SOUND, ...TRIAL],
  ])('translates a server with %s', async (_name, expected, ...replacements) => {
    const { stack } = await twin(...replacements);
    expect([stack.nodes, stack.haproxy?.match(/(?<= server ).*(?= resolvers)/g)?.[2]]).toEqual([3, expected]);
  });

  it.each<[string, string[], ...Replacement[]]>([
    ['the same ports', [], ...ONE_FILE],
    ['a port that is known to be wrong', [], ['h', /8008\n$/, '8080'], ...ONE_FILE],
    ['two ports of its own', ['h.cfg:8'], ['h', /5432 check port 8008\n$/, '5434 check port 8010'], ...ONE_FILE],
    [
      'other ports at other addresses',
      ['h.cfg:6', 'h.cfg:7', 'h.cfg:8'],
      ['h', /8008/g, '8080'],
      ['h', /192.0.2/g, '198.51.100'],
    ],
  ])('doubts a server only where no file tells its ports: %s', async (_name, lines, ...replacements) => {
    const { stack } = await twin(...replacements);
    const doubts = stack.changes?.filter(({ name, kind }) => name === 'server-ports' && kind === 'assumed');
    expect(doubts?.map(({ at }) => at)).toEqual(lines);
  });

  it.each<[Replacement, string, string]>([
    [['h', 'tcp', 'http'], 'GET /primary', 'h.cfg:2:3: expected mode tcp, got mode http'],
    [['h', /option.*| port 8008/g, ''], 'TCP /', 'only the leader passes'],
    [['h', 'primary', 'replica'], 'GET /replica', 'only the leader passes'],
    [['h', 'primary', 'standby-leader'], 'GET /standby-leader', 'only the leader passes'],
  ])('keeps %j for an audit, while import refuses it', async (replacement, check, refusal) => {
    expect((await twin(replacement)).stack.settings.haproxyRwCheck).toBe(check);
    await expect(importTexts(threeNodes(replacement))).rejects.toThrow(refusal);
  });

  it('leads to the leader of a standby cluster', async () => {
    const { stack } = await twin(['h', 'primary', 'standby-leader'], ['db', 'ttl: 30', 'standby_cluster: { host: a }']);
    expect([stack.settings.haproxyRwCheck, stack.layout?.isStandbyCluster]).toEqual(['GET /leader', true]);
  });

  it('keeps a quiet trace filter, which changes how sessions end', async () => {
    expect((await twin(['h', /$/, 'filter trace quiet'])).stack.haproxy).toContain('filter trace quiet');
  });

  it('keeps a port for reads that does not ask Patroni', async () => {
    const { stack } = await twin(['h', /$/, 'listen reads\nbind :5001\nserver db2 192.0.2.12:5432 check']);
    expect(stack.settings).toMatchObject({ haproxyRwCheck: 'GET /primary', haproxyRoCheck: 'TCP /' });
  });

  it('does not take a script for a missing check', async () => {
    const { stack, assumed } = await twin(['h', /httpchk.*/, 'external-check']);
    expect(stack.haproxy).toBeUndefined();
    expect(assumed).toContain('this file is not tested');
  });

  it('does not give the checks the TLS that they lack', async () => {
    const { stack } = await twin(['db', 'restapi:', '$&\n  certfile: /a']);
    expect(stack.tls).toEqual(['rest']);
    expect(withTlsChecks(stack.haproxy ?? '', 'verify none')).not.toContain(' check-ssl');
  });
});

it('keeps pause', async () => {
  const { stack } = await twin(['db', 'ttl: 30', 'pause: true']);
  expect(stack.layout).toMatchObject({ paused: true });
});

it.each<[Replacement, RegExp]>([
  [['e', '', 'ETCD_HEARTBEAT_INTERVAL=500'], /e\.env:1:1: expected ETCD_HEARTBEAT_INTERVAL of at most a fifth/],
  [['h', '1s', '1s fall 0'], /h\.cfg:5:1: .*got 0 \(fall\)$/],
  [['h', 'bind :5000', ''], /h\.cfg:1:1: expected a section with .* a TCP port/],
  [['h', '1s', 'soon'], /h\.cfg:5:1: .*got soon \(inter\)$/m],
])("names the user's line and word for %j", async (replacement, message) => {
  await expect(twin(replacement)).rejects.toThrow(message);
});
