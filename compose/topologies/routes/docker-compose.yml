# The default's cluster, with all ways of clients to the leader side by side. To start it by hand:
# docker compose -f compose/topologies/routes/docker-compose.yml up
# A route's own settings are here and in ../routes.yaml, which a test compares.
name: patroni-chaos-routes

x-build: &build
  context: ../../images
  target: haproxy-keepalived
  args:
    SUITE: ${PATRONI_CHAOS_SUITE:-trixie}

x-vip: &vip
  CHAOS_KEEPALIVED_ADVERT_INT: ${PATRONI_CHAOS_KEEPALIVED_ADVERT_INT:-2}
  CHAOS_KEEPALIVED_CHECK_INTERVAL: ${PATRONI_CHAOS_KEEPALIVED_CHECK_INTERVAL:-2}

# Beside every Patroni there is what the routes that lead straight to PostgreSQL or through a PgBouncer need. The numbers
# of moving addresses are their places from the end of the network, as in ../routes.yaml.
x-patroni: &patroni
  image: patroni-chaos/patroni-routes:${PATRONI_CHAOS_TAG:-local}
  build:
    <<: *build
    target: patroni-routes
  # For addresses and VRRP.
  cap_add: [NET_ADMIN, NET_RAW]
  # As on a database host: what clients still send to an address that has left is dropped, not passed on.
  sysctls: { net.ipv4.ip_forward: '0' }
  environment:
    <<: *vip
    # keepalived on the leader: a failed check (weight 0) takes a node out of the election of VRRP.
    CHAOS_VIP: '11'
    CHAOS_KEEPALIVED_ROUTER_ID: '102'
    CHAOS_KEEPALIVED_PRIORITY: '100'
    CHAOS_KEEPALIVED_WEIGHT: '0'
    CHAOS_KEEPALIVED_CHECK: /opt/keepalived/check-leader
    # The address that Patroni's callback moves.
    CHAOS_CALLBACK_VIP: '12'
    CHAOS_CALLBACK_GRATUITOUS_ARP: ${PATRONI_CHAOS_CALLBACK_GRATUITOUS_ARP:-true}

x-keepalived: &keepalived
  image: patroni-chaos/haproxy-keepalived:${PATRONI_CHAOS_TAG:-local}
  build: *build
  cap_add: [NET_ADMIN, NET_RAW]

x-keepalived-environment: &keepalived-environment
  <<: *vip
  CHAOS_VIP: '10'
  CHAOS_KEEPALIVED_ANSWERS_HIGHER: ${PATRONI_CHAOS_KEEPALIVED_ANSWERS_HIGHER:-false}
  CHAOS_KEEPALIVED_WEIGHT: ${PATRONI_CHAOS_KEEPALIVED_WEIGHT:-2}

x-pgbouncer: &pgbouncer
  image: patroni-chaos/pgbouncer:${PATRONI_CHAOS_TAG:-local}
  build:
    <<: *build
    target: pgbouncer
  labels:
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}
    patroni-chaos.role: pgbouncer
  networks: [cluster]
  restart: 'no'
  stop_grace_period: 5s

x-pgbouncer-environment: &pgbouncer-environment
  CHAOS_PGBOUNCER_POOL_MODE: ${PATRONI_CHAOS_PGBOUNCER_POOL_MODE:-session}
  CHAOS_PGBOUNCER_SERVER_CONNECT_TIMEOUT: ${PATRONI_CHAOS_PGBOUNCER_SERVER_CONNECT_TIMEOUT:-15}
  CHAOS_PGBOUNCER_SERVER_LOGIN_RETRY: ${PATRONI_CHAOS_PGBOUNCER_SERVER_LOGIN_RETRY:-15}
  CHAOS_PGBOUNCER_QUERY_WAIT_TIMEOUT: ${PATRONI_CHAOS_PGBOUNCER_QUERY_WAIT_TIMEOUT:-120}
  CHAOS_SUPERUSER_PASSWORD: ${PATRONI_CHAOS_SUPERUSER_PASSWORD:-development-only-superuser}
  CHAOS_APP_PASSWORD: ${PATRONI_CHAOS_APP_PASSWORD:-development-only-app}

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
  patroni3:
    extends: { file: ../../docker-compose.yml, service: patroni3 }
    <<: *patroni
    ports: ['${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_PATRONI3_PGBOUNCER:-64323}:6432']

  haproxy:
    extends: { file: ../../docker-compose.yml, service: haproxy }

  # The checks of profile `production`, whatever the profile.
  haproxy-lab-b:
    extends: { file: ../haproxy-service.yml, service: haproxy }
    hostname: haproxy-lab-b
    environment:
      CHAOS_HAPROXY_RW_CHECK: OPTIONS /master
      CHAOS_HAPROXY_RO_CHECK: OPTIONS /health
      CHAOS_HAPROXY_INTER: 3s
      CHAOS_HAPROXY_FASTINTER: 1s
      CHAOS_HAPROXY_DOWNINTER: 3s
      CHAOS_HAPROXY_FALL: '3'
      CHAOS_HAPROXY_RW_RISE: '4'
      CHAOS_HAPROXY_RO_RISE: '2'
      CHAOS_HAPROXY_TIMEOUT_CHECK: 15s
      CHAOS_HAPROXY_TIMEOUT_CONNECT: 5s
      CHAOS_HAPROXY_RETRIES: '2'
      CHAOS_HAPROXY_ON_MARKED_DOWN: shutdown-sessions
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_LAB_B_RW:-5010}:5000'
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_LAB_B_RO:-5011}:5001'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_HAPROXY_LAB_B_STATS:-7010}:7000'

  haproxy-no-shutdown:
    extends: { file: ../haproxy-service.yml, service: haproxy }
    hostname: haproxy-no-shutdown
    environment:
      CHAOS_HAPROXY_ON_MARKED_DOWN: ''
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_NO_SHUTDOWN_RW:-5020}:5000'
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_NO_SHUTDOWN_RO:-5021}:5001'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_HAPROXY_NO_SHUTDOWN_STATS:-7020}:7000'

  # As patroni-routing-bench has it, `inter 2s fall 3 rise 2`: fastinter and downinter are as inter where they are unset.
  haproxy-bench:
    extends: { file: ../haproxy-service.yml, service: haproxy }
    hostname: haproxy-bench
    environment:
      CHAOS_HAPROXY_INTER: 2s
      CHAOS_HAPROXY_FASTINTER: 2s
      CHAOS_HAPROXY_DOWNINTER: 2s
      CHAOS_HAPROXY_FALL: '3'
      CHAOS_HAPROXY_RW_RISE: '2'
      CHAOS_HAPROXY_RO_RISE: '2'
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_BENCH_RW:-5030}:5000'
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_BENCH_RO:-5031}:5001'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_HAPROXY_BENCH_STATS:-7030}:7000'

  # HAProxy in front of the PgBouncer of each database host.
  haproxy-pgbouncer:
    extends: { file: ../haproxy-service.yml, service: haproxy }
    hostname: haproxy-pgbouncer
    environment:
      CHAOS_HAPROXY_SERVER_PORT: '6432'
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_PGBOUNCER_RW:-5040}:5000'
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_PGBOUNCER_RO:-5041}:5001'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_HAPROXY_PGBOUNCER_STATS:-7040}:7000'

  pgbouncer-haproxy:
    <<: *pgbouncer
    hostname: pgbouncer-haproxy
    environment:
      <<: *pgbouncer-environment
      CHAOS_PGBOUNCER_HOST: haproxy
      CHAOS_PGBOUNCER_PORT: '5000'
      CHAOS_PGBOUNCER_READ_PORT: '5001'
    ports: ['${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_PGBOUNCER_HAPROXY:-64331}:6432']

  # All nodes in one entry.
  pgbouncer-hosts:
    <<: *pgbouncer
    hostname: pgbouncer-hosts
    environment:
      <<: *pgbouncer-environment
      CHAOS_PGBOUNCER_HOST: patroni1,patroni2,patroni3
    ports: ['${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_PGBOUNCER_HOSTS:-64332}:6432']

  # A pair with keepalived: the address is with the first as long as that lives.
  haproxy-vip1:
    extends: { file: ../haproxy-service.yml, service: haproxy }
    <<: *keepalived
    hostname: haproxy-vip1
    environment:
      <<: *keepalived-environment
      CHAOS_KEEPALIVED_STATE: MASTER
      CHAOS_KEEPALIVED_PRIORITY: '100'
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_VIP1_RW:-5060}:5000'
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_VIP1_RO:-5061}:5001'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_HAPROXY_VIP1_STATS:-7060}:7000'
  haproxy-vip2:
    extends: { file: ../haproxy-service.yml, service: haproxy }
    <<: *keepalived
    hostname: haproxy-vip2
    environment:
      <<: *keepalived-environment
      CHAOS_KEEPALIVED_STATE: BACKUP
      CHAOS_KEEPALIVED_PRIORITY: '90'
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_VIP2_RW:-5070}:5000'
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_VIP2_RO:-5071}:5001'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_HAPROXY_VIP2_STATS:-7070}:7000'

networks:
  cluster:
    driver: bridge
    # Explicit, since an engine may enable it by default, and partitions have rules for IPv4 only.
    enable_ipv6: false
    labels: &labels
      patroni-chaos.project: patroni-chaos
      patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}

volumes:
  etcd1: { labels: *labels }
  etcd2: { labels: *labels }
  etcd3: { labels: *labels }
  patroni1: { labels: *labels }
  patroni2: { labels: *labels }
  patroni3: { labels: *labels }
