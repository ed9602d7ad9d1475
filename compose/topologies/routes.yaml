# The default's cluster, with all ways of clients to the leader side by side: each sees the same failover.
name: routes
title: 3 × etcd, 3 × Patroni/PostgreSQL, all routes side by side
composeFile: routes/docker-compose.yml

# Every port: the port in the container, and the variable with the published port.
services:
  - name: etcd1
    role: etcd
    ports:
      client: { container: 2379, env: PATRONI_CHAOS_PORT_ETCD1 }
  - name: etcd2
    role: etcd
    ports:
      client: { container: 2379, env: PATRONI_CHAOS_PORT_ETCD2 }
  - name: etcd3
    role: etcd
    ports:
      client: { container: 2379, env: PATRONI_CHAOS_PORT_ETCD3 }
  - name: patroni1
    role: patroni
    ports:
      postgres: { container: 5432, env: PATRONI_CHAOS_PORT_PATRONI1_PG }
      rest: { container: 8008, env: PATRONI_CHAOS_PORT_PATRONI1_REST }
      pgbouncer: { container: 6432, env: PATRONI_CHAOS_PORT_PATRONI1_PGBOUNCER }
  - name: patroni2
    role: patroni
    ports:
      postgres: { container: 5432, env: PATRONI_CHAOS_PORT_PATRONI2_PG }
      rest: { container: 8008, env: PATRONI_CHAOS_PORT_PATRONI2_REST }
      pgbouncer: { container: 6432, env: PATRONI_CHAOS_PORT_PATRONI2_PGBOUNCER }
  - name: patroni3
    role: patroni
    ports:
      postgres: { container: 5432, env: PATRONI_CHAOS_PORT_PATRONI3_PG }
      rest: { container: 8008, env: PATRONI_CHAOS_PORT_PATRONI3_REST }
      pgbouncer: { container: 6432, env: PATRONI_CHAOS_PORT_PATRONI3_PGBOUNCER }
  - name: haproxy
    role: haproxy
    ports:
      readWrite: { container: 5000, env: PATRONI_CHAOS_PORT_HAPROXY_RW }
      readOnly: { container: 5001, env: PATRONI_CHAOS_PORT_HAPROXY_RO }
      stats: { container: 7000, env: PATRONI_CHAOS_PORT_HAPROXY_STATS }
  - name: haproxy-lab-b
    role: haproxy
    ports:
      readWrite: { container: 5000, env: PATRONI_CHAOS_PORT_HAPROXY_LAB_B_RW }
      readOnly: { container: 5001, env: PATRONI_CHAOS_PORT_HAPROXY_LAB_B_RO }
      stats: { container: 7000, env: PATRONI_CHAOS_PORT_HAPROXY_LAB_B_STATS }
  - name: haproxy-no-shutdown
    role: haproxy
    ports:
      readWrite: { container: 5000, env: PATRONI_CHAOS_PORT_HAPROXY_NO_SHUTDOWN_RW }
      readOnly: { container: 5001, env: PATRONI_CHAOS_PORT_HAPROXY_NO_SHUTDOWN_RO }
      stats: { container: 7000, env: PATRONI_CHAOS_PORT_HAPROXY_NO_SHUTDOWN_STATS }
  - name: haproxy-bench
    role: haproxy
    ports:
      readWrite: { container: 5000, env: PATRONI_CHAOS_PORT_HAPROXY_BENCH_RW }
      readOnly: { container: 5001, env: PATRONI_CHAOS_PORT_HAPROXY_BENCH_RO }
      stats: { container: 7000, env: PATRONI_CHAOS_PORT_HAPROXY_BENCH_STATS }
  - name: haproxy-pgbouncer
    role: haproxy
    ports:
      readWrite: { container: 5000, env: PATRONI_CHAOS_PORT_HAPROXY_PGBOUNCER_RW }
      readOnly: { container: 5001, env: PATRONI_CHAOS_PORT_HAPROXY_PGBOUNCER_RO }
      stats: { container: 7000, env: PATRONI_CHAOS_PORT_HAPROXY_PGBOUNCER_STATS }
  - name: pgbouncer-haproxy
    role: pgbouncer
    ports:
      pgbouncer: { container: 6432, env: PATRONI_CHAOS_PORT_PGBOUNCER_HAPROXY }
  - name: pgbouncer-hosts
    role: pgbouncer
    ports:
      pgbouncer: { container: 6432, env: PATRONI_CHAOS_PORT_PGBOUNCER_HOSTS }
  - name: haproxy-vip1
    role: haproxy
    ports:
      readWrite: { container: 5000, env: PATRONI_CHAOS_PORT_HAPROXY_VIP1_RW }
      readOnly: { container: 5001, env: PATRONI_CHAOS_PORT_HAPROXY_VIP1_RO }
      stats: { container: 7000, env: PATRONI_CHAOS_PORT_HAPROXY_VIP1_STATS }
  - name: haproxy-vip2
    role: haproxy
    ports:
      readWrite: { container: 5000, env: PATRONI_CHAOS_PORT_HAPROXY_VIP2_RW }
      readOnly: { container: 5001, env: PATRONI_CHAOS_PORT_HAPROXY_VIP2_RO }
      stats: { container: 7000, env: PATRONI_CHAOS_PORT_HAPROXY_VIP2_STATS }

# Each way of clients to the cluster, by name. The load takes the first one; a scenario may take several. `settings`:
# those of the route's own service, whatever the profile. A test finds them in the compose file too.
routes:
  haproxy: { router: haproxy, service: haproxy, write: { port: readWrite }, read: { port: readOnly } }
  haproxy-lab-b:
    router: haproxy
    service: haproxy-lab-b
    write: { port: readWrite }
    read: { port: readOnly }
    settings:
      haproxyRwCheck: OPTIONS /master
      haproxyRoCheck: OPTIONS /health
      haproxyInter: 3s
      haproxyFastinter: 1s
      haproxyDowninter: 3s
      haproxyFall: 3
      haproxyRwRise: 4
      haproxyRoRise: 2
      haproxyTimeoutCheck: 15s
      haproxyTimeoutConnect: 5s
      haproxyRetries: 2
      haproxyOnMarkedDown: shutdown-sessions
  haproxy-no-shutdown:
    router: haproxy
    service: haproxy-no-shutdown
    write: { port: readWrite }
    read: { port: readOnly }
    settings: { haproxyOnMarkedDown: '' }
  haproxy-bench:
    router: haproxy
    service: haproxy-bench
    write: { port: readWrite }
    read: { port: readOnly }
    settings:
      haproxyInter: 2s
      haproxyFastinter: 2s
      haproxyDowninter: 2s
      haproxyFall: 3
      haproxyRwRise: 2
      haproxyRoRise: 2
  # Each with an address that moves; a client has to be on the network of the stack.
  keepalived-vip:
    router: keepalived
    service: haproxy-vip1
    standbys: [haproxy-vip2]
    vip: 10
    write: { port: readWrite }
    read: { port: readOnly }
  keepalived-leader: { router: keepalived-leader, vip: 11, write: { port: postgres }, read: { port: postgres } }
  patroni-callback: { router: patroni-callback, vip: 12, write: { port: postgres }, read: { port: postgres } }
  libpq:
    router: libpq
    write: { port: postgres, targetSessionAttrs: read-write }
    read: { port: postgres, targetSessionAttrs: any, loadBalanceHosts: random }
  # The same list for libpq itself, in a container of the stack: it reaches the nodes without published ports.
  libpq-psql:
    router: libpq
    client: libpq
    write: { port: postgres, targetSessionAttrs: read-write }
    read: { port: postgres, targetSessionAttrs: any, loadBalanceHosts: random }
  haproxy-pgbouncer:
    router: haproxy-pgbouncer
    service: haproxy-pgbouncer
    write: { port: readWrite }
    read: { port: readOnly }
  pgbouncer-haproxy:
    router: pgbouncer-haproxy
    service: pgbouncer-haproxy
    write: { port: pgbouncer }
    read: { port: pgbouncer, database: app_read }
    settings: { pgbouncerHost: haproxy }
  pgbouncer-hosts:
    router: pgbouncer-hosts
    service: pgbouncer-hosts
    write: { port: pgbouncer }
    read: { port: pgbouncer, database: app_read }
    settings: { pgbouncerHost: 'patroni1,patroni2,patroni3' }
    hazard: PgBouncer takes the nodes in turn and does not ask who leads, so writers land on replicas
  libpq-pgbouncer:
    router: libpq-pgbouncer
    write: { port: pgbouncer, targetSessionAttrs: read-write }
    read: { port: pgbouncer, targetSessionAttrs: any, loadBalanceHosts: random }
    hazard: PgBouncer tells clients in_hot_standby as its first server had it, so they stay on the old leader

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

# The same for what routes, where a supervisor has it.
proxySupervisor:
  haproxy:
    pid: [s6-svstat, -o, pid, /run/service/haproxy]
    killAndKeepDown: [s6-svc, -Ok, /run/service/haproxy]
    start: [s6-svc, -u, /run/service/haproxy]
  keepalived:
    pid: [s6-svstat, -o, pid, /run/service/keepalived]
    killAndKeepDown: [s6-svc, -Ok, /run/service/keepalived]
    start: [s6-svc, -u, /run/service/keepalived]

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
