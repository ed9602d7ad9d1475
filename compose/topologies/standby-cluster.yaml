# Two Patroni clusters, each with its own etcd. The second site is a standby cluster of the first. HAProxy stands
# outside both. The harness makes the services from those of composeFile (src/cluster/topology/two-sites.ts).
name: standby-cluster
title: 2 sites of 1 × etcd and 2 × Patroni/PostgreSQL, 1 × HAProxy
composeFile: ../docker-compose.yml
dataDiskFile: data-disk.yml

services:
  - name: etcd1
    role: etcd
    site: first-site
    ports:
      client: { container: 2379, env: PATRONI_CHAOS_PORT_ETCD1 }
  - name: etcd2
    role: etcd
    site: second-site
    ports:
      client: { container: 2379, env: PATRONI_CHAOS_PORT_ETCD2 }
  - name: patroni1
    role: patroni
    site: first-site
    ports:
      postgres: { container: 5432, env: PATRONI_CHAOS_PORT_PATRONI1_PG }
      rest: { container: 8008, env: PATRONI_CHAOS_PORT_PATRONI1_REST }
  - name: patroni2
    role: patroni
    site: first-site
    ports:
      postgres: { container: 5432, env: PATRONI_CHAOS_PORT_PATRONI2_PG }
      rest: { container: 8008, env: PATRONI_CHAOS_PORT_PATRONI2_REST }
  - name: patroni3
    role: patroni
    site: second-site
    ports:
      postgres: { container: 5432, env: PATRONI_CHAOS_PORT_PATRONI3_PG }
      rest: { container: 8008, env: PATRONI_CHAOS_PORT_PATRONI3_REST }
  - name: patroni4
    role: patroni
    site: second-site
    ports:
      postgres: { container: 5432, env: PATRONI_CHAOS_PORT_PATRONI4_PG }
      rest: { container: 8008, env: PATRONI_CHAOS_PORT_PATRONI4_REST }
  - name: haproxy
    role: haproxy
    ports:
      readWrite: { container: 5000, env: PATRONI_CHAOS_PORT_HAPROXY_RW }
      readOnly: { container: 5001, env: PATRONI_CHAOS_PORT_HAPROXY_RO }
      stats: { container: 7000, env: PATRONI_CHAOS_PORT_HAPROXY_STATS }

routes:
  haproxy: { router: haproxy, service: haproxy, write: { port: readWrite }, read: { port: readOnly } }
  libpq:
    router: libpq
    write: { port: postgres, targetSessionAttrs: read-write }
    read: { port: postgres, targetSessionAttrs: any, loadBalanceHosts: random }

supervisor:
  pid: [s6-svstat, -o, pid, /run/service/patroni]
  kill: [s6-svc, -k, /run/service/patroni]
  killAndKeepDown: [s6-svc, -Ok, /run/service/patroni]
  freeze: [s6-svc, -p, /run/service/patroni]
  thaw: [s6-svc, -c, /run/service/patroni]
  stop: [s6-svc, -wD, -T, '60000', -d, /run/service/patroni]
  start: [s6-svc, -u, /run/service/patroni]

accounts:
  superuser: { user: postgres, database: postgres, passwordEnv: PATRONI_CHAOS_SUPERUSER_PASSWORD }
  replication: { user: replicator, passwordEnv: PATRONI_CHAOS_REPLICATION_PASSWORD }
  rewind: { user: rewinder, passwordEnv: PATRONI_CHAOS_REWIND_PASSWORD }
  app: { user: app, database: app, passwordEnv: PATRONI_CHAOS_APP_PASSWORD }

run:
  id: PATRONI_CHAOS_RUN
  imageTag: PATRONI_CHAOS_TAG
  suite: PATRONI_CHAOS_SUITE
  bindAddress: PATRONI_CHAOS_BIND
  scope: PATRONI_CHAOS_SCOPE
  etcdToken: PATRONI_CHAOS_ETCD_TOKEN
  dynamicConfig: PATRONI_CHAOS_DYNAMIC_CONFIG
  tags: PATRONI_CHAOS_TAGS
