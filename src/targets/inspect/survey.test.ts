import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseSurvey, programNamed } from './survey.js';

const b = (text: string) => Buffer.from(text).toString('base64');
const row = (pid: number, parent: number, argv: string[], { unit = '', env = '', sockets = '' } = {}) =>
  [
    'process',
    pid,
    parent,
    500,
    'postgres',
    b(unit),
    b(`${argv.join('\0')}\0`),
    b(env),
    b('/data'),
    b('/bin/x (deleted)'),
    sockets,
  ].join();

it("keeps the programs and ports of other namespaces apart from the host's", () => {
  const lines = [
    'socket 7 00000000:1388',
    'nested 20',
    'inner 8 00000000:1538',
    row(20, 1, ['postgres'], { sockets: '8' }),
  ];
  expect(parseSurvey(lines.join('\n'))).toMatchObject({
    programs: [],
    nested: [{ pid: 20, listens: [{ port: 5432 }] }],
    listeners: [{ port: 5000 }],
  });
});

it('takes the first process of each family, with the ports of its children', () => {
  const { programs, addresses, listeners } = parseSurvey(
    [
      'boot 1000 100',
      'addresses 192.0.2.1 2001:db8::1',
      'socket 7 00000000:1388',
      'socket 8 010200C0:1538',
      'socket 9 B80D0120000000000000000001000000:094B',
      row(10, 1, ['/usr/sbin/haproxy', '-Ws'], { unit: 'haproxy.service' }),
      row(11, 10, ['/usr/sbin/haproxy', '-Ws'], { sockets: '7 99 ' }),
      row(20, 1, ['/usr/pgsql-16/bin/postgres', '-D', '/data'], { sockets: '8' }),
      row(30, 1, ['/opt/venv/bin/python3.11', '/opt/venv/bin/patroni', '/etc/patroni/']),
      row(40, 1, ['less', '/var/log/patroni.log']),
    ].join('\n'),
  );
  expect(addresses).toEqual(['192.0.2.1', '2001:db8::1']);
  expect(listeners.at(-1)).toEqual({ address: '2001:db8::1', port: 2379 });
  expect(programs).toMatchObject([
    {
      name: 'haproxy',
      pid: 10,
      unit: 'haproxy.service',
      startedAtMs: 1_005_000,
      listens: [{ address: '*', port: 5000 }],
    },
    { name: 'postmaster', directory: '/data', executable: '/bin/x', listens: [{ address: '192.0.2.1', port: 5432 }] },
    { name: 'patroni', pid: 30 },
  ]);
});

it.each(['keepalived', 'vip-manager'])('finds %s', (name) => {
  expect(parseSurvey(row(1, 0, [`/usr/sbin/${name}`, '-n'])).programs).toMatchObject([{ name }]);
});

it('gives back any argument and any variable', async () => {
  const text = fc.string({ minLength: 1, unit: fc.constantFrom(...Array.from('a ,=\n"é')) });
  await fc.assert(
    fc.property(fc.array(text), text, (words, value) => {
      const [program] = parseSurvey(row(1, 0, ['etcd', ...words], { env: `V=${value}\0` })).programs;
      expect(program).toMatchObject({ argv: ['etcd', ...words], environment: { V: value } });
    }),
    { seed: 1 },
  );
});

it.each([
  [['python3 /usr/bin/patroni /etc/patroni.yml', 'postgres: demo: walwriter'], ['patroni']],
  [['/usr/bin/python3 /patroni.py postgres0.yml'], ['patroni']],
  [
    ['/opt/venv/bin/python /opt/venv/bin/patroni /config/patroni.yml', '/usr/bin/etcd --name a'],
    ['patroni', 'etcd'],
  ],
  [['haproxy -f /usr/local/etc/haproxy/haproxy.cfg -sf 12', 'confd -prefix=/service/demo'], ['haproxy']],
  [['/usr/sbin/pgbouncer -d /etc/pgbouncer.ini'], ['pgbouncer']],
  [['java -cp /x org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg'], ['zookeeper']],
  [
    [
      's6-supervise patroni',
      's6-supervise etcd',
      'etcdctl watch /service',
      'sh -c "patronictl list"',
      'vi /etc/patroni/notes',
    ],
    [],
  ],
])('knows the programs of %j', (commandLines, names) => {
  expect(commandLines.flatMap((line) => programNamed(line.split(' ')) ?? [])).toEqual(names);
});
