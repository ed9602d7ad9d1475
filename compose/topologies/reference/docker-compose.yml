# 3 × etcd, 2 × Patroni/PostgreSQL with PgBouncer, 2 × HAProxy with keepalived. To start it by hand:
# docker compose -f compose/topologies/reference/docker-compose.yml up
# The services are those of ../../docker-compose.yml, with its variables and images. The defaults here are those in
# which profile `reference` differs from `production`.
name: patroni-chaos-reference

x-patroni: &patroni
  image: patroni-chaos/patroni-pgbouncer:${PATRONI_CHAOS_TAG:-local}
  build: &build
    context: ../../images
    target: patroni-pgbouncer
    args:
      SUITE: ${PATRONI_CHAOS_SUITE:-trixie}
  environment:
    CHAOS_PRIMARY_START_TIMEOUT: ${PATRONI_CHAOS_PRIMARY_START_TIMEOUT:-30}
    CHAOS_SYNCHRONOUS_MODE: ${PATRONI_CHAOS_SYNCHRONOUS_MODE:-true}
    CHAOS_SYNCHRONOUS_MODE_STRICT: ${PATRONI_CHAOS_SYNCHRONOUS_MODE_STRICT:-true}
    CHAOS_FAILSAFE_MODE: ${PATRONI_CHAOS_FAILSAFE_MODE:-true}
    CHAOS_BASEBACKUP_MAX_RATE: ${PATRONI_CHAOS_BASEBACKUP_MAX_RATE:-100M}

x-haproxy: &haproxy
  extends: { file: ../haproxy-service.yml, service: haproxy }
  image: patroni-chaos/haproxy-keepalived:${PATRONI_CHAOS_TAG:-local}
  build:
    <<: *build
    target: haproxy-keepalived
  # keepalived adds and removes the address.
  cap_add: [NET_ADMIN, NET_RAW]

x-haproxy-environment: &haproxy-environment
  CHAOS_HAPROXY_NODES: patroni1 patroni2
  # PgBouncer's port.
  CHAOS_HAPROXY_SERVER_PORT: '6432'
  # The address: the 10th from the end of the network, as in ../reference.yaml.
  CHAOS_VIP: '10'
  CHAOS_KEEPALIVED_ADVERT_INT: ${PATRONI_CHAOS_KEEPALIVED_ADVERT_INT:-2}
  CHAOS_KEEPALIVED_CHECK_INTERVAL: ${PATRONI_CHAOS_KEEPALIVED_CHECK_INTERVAL:-2}
  CHAOS_KEEPALIVED_ANSWERS_HIGHER: ${PATRONI_CHAOS_KEEPALIVED_ANSWERS_HIGHER:-false}
  CHAOS_KEEPALIVED_WEIGHT: ${PATRONI_CHAOS_KEEPALIVED_WEIGHT:-2}

x-volume: &volume
  labels:
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}

services:
  etcd1:
    extends: { file: ../../docker-compose.yml, service: etcd1 }
  etcd2:
    extends: { file: ../../docker-compose.yml, service: etcd2 }
  etcd3:
    extends: { file: ../../docker-compose.yml, service: etcd3 }

  patroni1:
    extends: { file: ../../docker-compose.yml, service: patroni1 }
    <<: *patroni
    ports: ['${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_PATRONI1_PGBOUNCER:-64321}:6432']
  patroni2:
    extends: { file: ../../docker-compose.yml, service: patroni2 }
    <<: *patroni
    ports: ['${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_PATRONI2_PGBOUNCER:-64322}:6432']

  haproxy1:
    <<: *haproxy
    hostname: haproxy1
    environment:
      <<: *haproxy-environment
      CHAOS_KEEPALIVED_STATE: MASTER
      CHAOS_KEEPALIVED_PRIORITY: '100'
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY1_RW:-5000}:5000'
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY1_RO:-5001}:5001'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_HAPROXY1_STATS:-7000}:7000'
  haproxy2:
    <<: *haproxy
    hostname: haproxy2
    environment:
      <<: *haproxy-environment
      CHAOS_KEEPALIVED_STATE: BACKUP
      CHAOS_KEEPALIVED_PRIORITY: '90'
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY2_RW:-5010}:5000'
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY2_RO:-5011}:5001'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_HAPROXY2_STATS:-7010}:7000'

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
