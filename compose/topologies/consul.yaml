# The roles of this topology: facts that the harness needs and cannot read from the compose file.
name: consul
title: 3 × Consul, 3 × Patroni/PostgreSQL, 1 × HAProxy
composeFile: consul/docker-compose.yml
# Added to composeFile if the setting dataDisk is not empty.
dataDiskFile: data-disk.yml

# Every port: the port in the container, and the variable with the published port.
services:
  - name: consul1
    role: consul
    ports:
      client: { container: 8500, env: PATRONI_CHAOS_PORT_CONSUL1 }
  - name: consul2
    role: consul
    ports:
      client: { container: 8500, env: PATRONI_CHAOS_PORT_CONSUL2 }
  - name: consul3
    role: consul
    ports:
      client: { container: 8500, env: PATRONI_CHAOS_PORT_CONSUL3 }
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
  - name: patroni3
    role: patroni
    ports:
      postgres: { container: 5432, env: PATRONI_CHAOS_PORT_PATRONI3_PG }
      rest: { container: 8008, env: PATRONI_CHAOS_PORT_PATRONI3_REST }
  - name: haproxy
    role: haproxy
    ports:
      readWrite: { container: 5000, env: PATRONI_CHAOS_PORT_HAPROXY_RW }
      readOnly: { container: 5001, env: PATRONI_CHAOS_PORT_HAPROXY_RO }
      stats: { container: 7000, env: PATRONI_CHAOS_PORT_HAPROXY_STATS }

# Each way of clients to the cluster, by name. The load takes the first one.
routes:
  haproxy: { router: haproxy, service: haproxy, write: { port: readWrite }, read: { port: readOnly } }
  # An address that moves; a client has to be on the network of the stack.
  vip-manager: { router: vip-manager, vip: 13, write: { port: postgres }, read: { port: postgres } }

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
  dynamicConfig: PATRONI_CHAOS_DYNAMIC_CONFIG
  tags: PATRONI_CHAOS_TAGS
