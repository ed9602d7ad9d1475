# 3 × etcd, 3 × Patroni/PostgreSQL, 1 × HAProxy. To start it by hand: docker compose -f compose/docker-compose.yml up
# The harness uses the same file. Everything it varies is an environment variable. The defaults are those of profile
# `production`, on fixed ports of 127.0.0.1. The passwords are for development only: a node refuses to start with them
# when PATRONI_CHAOS_BIND is not loopback.
name: patroni-chaos

x-etcd: &etcd
  image: patroni-chaos/etcd:${PATRONI_CHAOS_TAG:-local}
  build: &build
    context: images
    target: etcd
    args:
      SUITE: ${PATRONI_CHAOS_SUITE:-trixie}
  labels: &etcd-labels
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}
    patroni-chaos.role: etcd
  networks: [cluster]
  restart: 'no'
  stop_grace_period: 10s

x-etcd-environment: &etcd-environment
  ETCD_DATA_DIR: /var/lib/etcd/data
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
  ETCD_INITIAL_CLUSTER_STATE: new
  ETCD_INITIAL_CLUSTER_TOKEN: ${PATRONI_CHAOS_ETCD_TOKEN:-patroni-chaos}
  ETCD_HEARTBEAT_INTERVAL: ${PATRONI_CHAOS_ETCD_HEARTBEAT_MS:-1000}
  ETCD_ELECTION_TIMEOUT: ${PATRONI_CHAOS_ETCD_ELECTION_MS:-5000}
  ETCD_AUTO_COMPACTION_MODE: periodic
  ETCD_AUTO_COMPACTION_RETENTION: 5m
  ETCD_LOG_LEVEL: info

x-patroni: &patroni
  image: patroni-chaos/patroni:${PATRONI_CHAOS_TAG:-local}
  build:
    <<: *build
    target: patroni
  labels: &patroni-labels
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}
    patroni-chaos.role: patroni
  networks: [cluster]
  restart: 'no'
  # Time for Patroni to stop PostgreSQL and hand over the leader key.
  stop_grace_period: 60s
  # No variable in the container may be named PATRONI_…: Patroni reads those itself, and before 4.0 it creates a
  # database user for every PATRONI_<name>_PASSWORD.
  environment:
    CHAOS_BIND: ${PATRONI_CHAOS_BIND:-127.0.0.1}
    CHAOS_SCOPE: ${PATRONI_CHAOS_SCOPE:-chaos}
    CHAOS_ETCD_HOSTS: etcd1:2379,etcd2:2379,etcd3:2379
    CHAOS_TTL: ${PATRONI_CHAOS_TTL:-30}
    CHAOS_LOOP_WAIT: ${PATRONI_CHAOS_LOOP_WAIT:-10}
    CHAOS_RETRY_TIMEOUT: ${PATRONI_CHAOS_RETRY_TIMEOUT:-10}
    CHAOS_MAXIMUM_LAG_ON_FAILOVER: ${PATRONI_CHAOS_MAXIMUM_LAG_ON_FAILOVER:-1048576}
    CHAOS_MAXIMUM_LAG_ON_SYNCNODE: ${PATRONI_CHAOS_MAXIMUM_LAG_ON_SYNCNODE:--1}
    CHAOS_PRIMARY_START_TIMEOUT: ${PATRONI_CHAOS_PRIMARY_START_TIMEOUT:-300}
    CHAOS_SYNCHRONOUS_MODE: ${PATRONI_CHAOS_SYNCHRONOUS_MODE:-false}
    CHAOS_SYNCHRONOUS_MODE_STRICT: ${PATRONI_CHAOS_SYNCHRONOUS_MODE_STRICT:-false}
    CHAOS_SYNCHRONOUS_NODE_COUNT: ${PATRONI_CHAOS_SYNCHRONOUS_NODE_COUNT:-1}
    CHAOS_FAILSAFE_MODE: ${PATRONI_CHAOS_FAILSAFE_MODE:-false}
    CHAOS_BASEBACKUP_MAX_RATE: ${PATRONI_CHAOS_BASEBACKUP_MAX_RATE:-}
    # JSON. The first is merged into bootstrap.dcs; the second has tags by node, {"patroni3": {"nofailover": true}}.
    CHAOS_DYNAMIC_CONFIG: ${PATRONI_CHAOS_DYNAMIC_CONFIG:-}
    CHAOS_TAGS: ${PATRONI_CHAOS_TAGS:-}
    CHAOS_LOCAL_CONFIG: ${PATRONI_CHAOS_LOCAL_CONFIG:-}
    # For an image with PgBouncer beside Patroni. The host: 127.0.0.1, or a list of all nodes.
    CHAOS_PGBOUNCER_HOST: ${PATRONI_CHAOS_PGBOUNCER_HOST:-127.0.0.1}
    CHAOS_PGBOUNCER_POOL_MODE: ${PATRONI_CHAOS_PGBOUNCER_POOL_MODE:-session}
    CHAOS_PGBOUNCER_SERVER_CONNECT_TIMEOUT: ${PATRONI_CHAOS_PGBOUNCER_SERVER_CONNECT_TIMEOUT:-15}
    CHAOS_PGBOUNCER_SERVER_LOGIN_RETRY: ${PATRONI_CHAOS_PGBOUNCER_SERVER_LOGIN_RETRY:-15}
    CHAOS_PGBOUNCER_QUERY_WAIT_TIMEOUT: ${PATRONI_CHAOS_PGBOUNCER_QUERY_WAIT_TIMEOUT:-120}
    CHAOS_SUPERUSER_PASSWORD: ${PATRONI_CHAOS_SUPERUSER_PASSWORD:-development-only-superuser}
    CHAOS_REPLICATION_PASSWORD: ${PATRONI_CHAOS_REPLICATION_PASSWORD:-development-only-replication}
    CHAOS_REWIND_PASSWORD: ${PATRONI_CHAOS_REWIND_PASSWORD:-development-only-rewind}
    CHAOS_APP_PASSWORD: ${PATRONI_CHAOS_APP_PASSWORD:-development-only-app}

x-volume: &volume
  labels:
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}

services:
  etcd1:
    <<: *etcd
    hostname: etcd1
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd1
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd1:2380
    ports: ['127.0.0.1:${PATRONI_CHAOS_PORT_ETCD1:-23791}:2379']
    volumes: ['etcd1:/var/lib/etcd']
  etcd2:
    <<: *etcd
    hostname: etcd2
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd2
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd2:2380
    ports: ['127.0.0.1:${PATRONI_CHAOS_PORT_ETCD2:-23792}:2379']
    volumes: ['etcd2:/var/lib/etcd']
  etcd3:
    <<: *etcd
    hostname: etcd3
    environment:
      <<: *etcd-environment
      ETCD_NAME: etcd3
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd3:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd3:2380
    ports: ['127.0.0.1:${PATRONI_CHAOS_PORT_ETCD3:-23793}:2379']
    volumes: ['etcd3:/var/lib/etcd']

  patroni1:
    <<: *patroni
    hostname: patroni1
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_PATRONI1_PG:-54321}:5432'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_PATRONI1_REST:-8081}:8008'
    volumes: ['patroni1:/var/lib/postgresql']
  patroni2:
    <<: *patroni
    hostname: patroni2
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_PATRONI2_PG:-54322}:5432'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_PATRONI2_REST:-8082}:8008'
    volumes: ['patroni2:/var/lib/postgresql']
  patroni3:
    <<: *patroni
    hostname: patroni3
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_PATRONI3_PG:-54323}:5432'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_PATRONI3_REST:-8083}:8008'
    volumes: ['patroni3:/var/lib/postgresql']

  haproxy:
    extends: { file: topologies/haproxy-service.yml, service: haproxy }
    hostname: haproxy
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_RW:-5000}:5000'
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_RO:-5001}:5001'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_HAPROXY_STATS:-7000}:7000'

  # Not started with the stack. Image of the short-lived helpers that faults run in another container's namespaces.
  tools:
    image: patroni-chaos/tools:${PATRONI_CHAOS_TAG:-local}
    build:
      <<: *build
      target: tools
    profiles: [tools]
    network_mode: none

networks:
  cluster:
    driver: bridge
    # Explicit, since an engine may enable it by default, and partitions have rules for IPv4 only.
    enable_ipv6: false
    labels:
      patroni-chaos.project: patroni-chaos
      patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}

volumes:
  etcd1: { <<: *volume }
  etcd2: { <<: *volume }
  etcd3: { <<: *volume }
  patroni1: { <<: *volume }
  patroni2: { <<: *volume }
  patroni3: { <<: *volume }
