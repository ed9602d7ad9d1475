# 3 × ZooKeeper, 2 × Patroni/PostgreSQL, 1 × HAProxy with the entry on port 5432. To start it by hand:
# docker compose -f compose/topologies/zookeeper/docker-compose.yml up
name: patroni-chaos-zookeeper

x-zookeeper: &zookeeper
  image: patroni-chaos/zookeeper:${PATRONI_CHAOS_TAG:-local}
  build: &build
    context: ../../images
    target: zookeeper
    args:
      SUITE: ${PATRONI_CHAOS_SUITE:-trixie}
  labels:
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}
    patroni-chaos.role: zookeeper
  environment:
    CHAOS_ZOOKEEPER_SERVERS: zookeeper1 zookeeper2 zookeeper3
  networks: [cluster]
  restart: 'no'
  stop_grace_period: 10s

x-patroni: &patroni
  image: patroni-chaos/patroni-zookeeper:${PATRONI_CHAOS_TAG:-local}
  build:
    <<: *build
    target: patroni-zookeeper
  environment:
    CHAOS_DCS: '{"zookeeper": {"hosts": ["zookeeper1:2181", "zookeeper2:2181", "zookeeper3:2181"]}}'
    CHAOS_SYNCHRONOUS_MODE: ${PATRONI_CHAOS_SYNCHRONOUS_MODE:-true}

x-volume: &volume
  labels:
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}

services:
  zookeeper1:
    <<: *zookeeper
    hostname: zookeeper1
    ports: ['127.0.0.1:${PATRONI_CHAOS_PORT_ZOOKEEPER1:-21811}:2181']
    volumes: ['zookeeper1:/var/lib/zookeeper']
  zookeeper2:
    <<: *zookeeper
    hostname: zookeeper2
    ports: ['127.0.0.1:${PATRONI_CHAOS_PORT_ZOOKEEPER2:-21812}:2181']
    volumes: ['zookeeper2:/var/lib/zookeeper']
  zookeeper3:
    <<: *zookeeper
    hostname: zookeeper3
    ports: ['127.0.0.1:${PATRONI_CHAOS_PORT_ZOOKEEPER3:-21813}:2181']
    volumes: ['zookeeper3:/var/lib/zookeeper']

  patroni1:
    extends: { file: ../../docker-compose.yml, service: patroni1 }
    <<: *patroni
  patroni2:
    extends: { file: ../../docker-compose.yml, service: patroni2 }
    <<: *patroni
  haproxy:
    extends: { file: ../haproxy-service.yml, service: haproxy }
    hostname: haproxy
    environment:
      CHAOS_HAPROXY_NODES: patroni1 patroni2
      CHAOS_HAPROXY_RW_PORT: '5432'
    ports:
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_RW:-5432}:5432'
      - '${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_HAPROXY_RO:-5001}:5001'
      - '127.0.0.1:${PATRONI_CHAOS_PORT_HAPROXY_STATS:-7000}:7000'

networks:
  cluster:
    driver: bridge
    # Explicit, since an engine may enable it by default, and partitions have rules for IPv4 only.
    enable_ipv6: false
    labels:
      patroni-chaos.project: patroni-chaos
      patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}

volumes:
  zookeeper1: { <<: *volume }
  zookeeper2: { <<: *volume }
  zookeeper3: { <<: *volume }
  patroni1: { <<: *volume }
  patroni2: { <<: *volume }
