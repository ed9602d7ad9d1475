# The smallest cluster that fails over. Clients have the list of both PostgreSQL nodes.
name: minimal
title: 1 × etcd, 2 × Patroni/PostgreSQL, no proxy
composeFile: minimal/docker-compose.yml

# Every port: the port in the container, and the variable with the published port.
services:
  - name: etcd1
    role: etcd
    ports:
      client: { container: 2379, env: PATRONI_CHAOS_PORT_ETCD1 }
  - name: patroni1
    role: patroni
    ports:
      postgres: { container: 5432, env: PATRONI_CHAOS_PORT_PATRONI1_PG }
      rest: { container: 8008, env: PATRONI_CHAOS_PORT_PATRONI1_REST }
  - name: patroni2
    role: patroni
    ports:
      postgres: { container: 5432, env: PATRONI_CHAOS_PORT_PATRONI2_PG }
      rest: { container: 8008, env: PATRONI_CHAOS_PORT_PATRONI2_REST }

# A client as libpq is: it tries the nodes in turn and keeps the first session that takes writes; reads go to any node.
routes:
  libpq:
    router: libpq
    write: { port: postgres, targetSessionAttrs: read-write }
    read: { port: postgres, targetSessionAttrs: any, loadBalanceHosts: random }

# Commands for the supervisor in a container of role patroni, run as root. Never pass its pid to `kill` by hand: while
# Patroni is down it is -1, and `kill -9 -1` takes PostgreSQL with it.
supervisor:
  pid: [s6-svstat, -o, pid, /run/service/patroni]
  kill: [s6-svc, -k, /run/service/patroni] # SIGKILL; the supervisor restarts it at once, PostgreSQL goes on
  killAndKeepDown: [s6-svc, -Ok, /run/service/patroni] # SIGKILL; it stays down over a PostgreSQL that goes on
  freeze: [s6-svc, -p, /run/service/patroni] # SIGSTOP
  thaw: [s6-svc, -c, /run/service/patroni] # SIGCONT
  stop: [s6-svc, -wD, -T, '60000', -d, /run/service/patroni] # graceful, PostgreSQL included; returns when it is down
  start: [s6-svc, -u, /run/service/patroni]

# Accounts of the harness, and the variable of each password. Set random passwords: the defaults are public.
accounts:
  superuser: { user: postgres, database: postgres, passwordEnv: PATRONI_CHAOS_SUPERUSER_PASSWORD }
  replication: { user: replicator, passwordEnv: PATRONI_CHAOS_REPLICATION_PASSWORD }
  rewind: { user: rewinder, passwordEnv: PATRONI_CHAOS_REWIND_PASSWORD }
  app: { user: app, database: app, passwordEnv: PATRONI_CHAOS_APP_PASSWORD }

# Variables that belong to a run, not to a profile.
run:
  id: PATRONI_CHAOS_RUN
  imageTag: PATRONI_CHAOS_TAG
  suite: PATRONI_CHAOS_SUITE
  bindAddress: PATRONI_CHAOS_BIND
  scope: PATRONI_CHAOS_SCOPE
  etcdToken: PATRONI_CHAOS_ETCD_TOKEN
  dynamicConfig: PATRONI_CHAOS_DYNAMIC_CONFIG
  tags: PATRONI_CHAOS_TAGS
