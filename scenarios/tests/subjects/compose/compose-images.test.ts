import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeTree } from '../../../../src/deployment/sources/testing/write-tree.js';
import { contentHash, imageNames, tagOf } from '../../../../src/infra/images/build-context.js';
import { REPORTS, startCli } from '../../support/cli.js';

const IMAGES = imageNames(tagOf(contentHash()));

const formatMember = (name: string): string => `  ${name}:
    image: ${IMAGES.patroni}
    user: postgres
    entrypoint: [patroni, /etc/patroni.d]
    volumes: [./patroni.d:/etc/patroni.d:ro]
    environment:
      PATRONI_NAME: ${name}
      PATRONI_RESTAPI_CONNECT_ADDRESS: ${name}:8009
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: ${name}:5432
`;

/** etcd has neither a shell nor `cat`, as in its own image. HAProxy has only `cat`. */
const COMPOSE = `services:
  kv:
    image: ${IMAGES.etcd}
    entrypoint: [etcd, --data-dir=/tmp/kv, '--listen-client-urls=http://0.0.0.0:2379', '--advertise-client-urls=http://kv:2379']
    volumes: [./empty:/usr/bin/dash:ro, ./empty:/usr/bin/cat:ro]
${formatMember('db1')}${formatMember('db2')}  lb:
    image: ${IMAGES.haproxy}
    entrypoint: [haproxy, -W, -db, -f, /etc/lb.cfg]
    volumes: [./empty:/usr/bin/dash:ro, ./lb.cfg:/etc/lb.cfg:ro]
    depends_on: [db1, db2]
`;

const CLUSTER = `scope: shop
restapi: { listen: '0.0.0.0:8009' }
etcd3: { hosts: 'kv:2379' }
bootstrap:
  initdb: [data-checksums]
  dcs: { ttl: 20, loop_wait: 2, retry_timeout: 5, postgresql: { use_pg_rewind: true } }
`;

const POSTGRESQL = `postgresql:
  listen: 0.0.0.0:5432
  data_dir: /var/lib/postgresql/data
  bin_dir: /usr/local/lib/postgresql-bin
  pg_hba: [local all all trust, host all all all scram-sha-256, host replication all all scram-sha-256]
  authentication:
    superuser: { username: postgres, password: only-in-the-folder }
    replication: { username: copier, password: copy }
`;

const HAPROXY = `defaults
  mode tcp
  timeout connect 2s
  timeout check 2s
  timeout client 30m
  timeout server 30m
listen writes
  bind :6000
  option httpchk GET /primary
  default-server inter 1s on-marked-down shutdown-sessions
  server db1 db1:5432 check port 8009
  server db2 db2:5432 check port 8009
`;

// No port is a usual one, so only the files lead to the members and to the proxy.
it("runs on images without a shell, with a folder as Patroni's configuration", { timeout: 400_000 }, async () => {
  const project = writeTree({
    'compose.yaml': COMPOSE,
    'patroni.d/1-cluster.yml': CLUSTER,
    'patroni.d/2-postgresql.yml': POSTGRESQL,
    'lb.cfg': HAPROXY,
    empty: '',
  });
  const target = ['--compose', join(project, 'compose.yaml'), '--allow-faults'];
  const out = ['--out', join(REPORTS, 'compose-images')];
  const { exitCode, stdout, stderr } = await startCli(['run', 'leader-stop', ...target, ...out]);
  expect(exitCode, `${stdout}\n${stderr}`).toBe(0);
  expect(stdout + stderr).toContain('db1: patroni, db2: patroni, kv: etcd, lb: haproxy');
});
