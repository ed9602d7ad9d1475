import { expect, it } from 'vitest';
import { programsIn } from './programs.js';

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
  expect([...programsIn(commandLines).keys()]).toEqual(names);
});
