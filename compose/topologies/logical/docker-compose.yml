# The default stack and a logical subscriber, as an analytics database is. To start it by hand:
# docker compose -f compose/topologies/logical/docker-compose.yml up
name: patroni-chaos-logical

x-patroni-environment:
  &patroni-environment # Merged into bootstrap.dcs. Patroni makes this slot on the leader, copies it to the replicas and advances it there.
  CHAOS_TOPOLOGY_CONFIG: >-
    {"slots": {"analytics": {"type": "logical", "database": "app", "plugin": "pgoutput"}},
    "postgresql": {"parameters": {"wal_level": "logical"}}}
  # Who keeps the slot through a failover: subscriber/subscribe has the values.
  CHAOS_SUBSCRIBER_SLOT: &slot ${PATRONI_CHAOS_SUBSCRIBER_SLOT:-permanent}
  CHAOS_MEMBERS: patroni1,patroni2,patroni3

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
    environment: *patroni-environment
  patroni2:
    extends: { file: ../../docker-compose.yml, service: patroni2 }
    environment: *patroni-environment
  patroni3:
    extends: { file: ../../docker-compose.yml, service: patroni3 }
    environment: *patroni-environment
  haproxy:
    extends: { file: ../../docker-compose.yml, service: haproxy }

  subscriber:
    image: patroni-chaos/subscriber:${PATRONI_CHAOS_TAG:-local}
    build:
      context: ../../images
      target: subscriber
      args:
        SUITE: ${PATRONI_CHAOS_SUITE:-trixie}
    hostname: subscriber
    labels:
      patroni-chaos.project: patroni-chaos
      patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}
      patroni-chaos.role: subscriber
    networks: [cluster]
    restart: 'no'
    # PostgreSQL's fast shutdown: it does not wait for its clients.
    stop_signal: SIGINT
    stop_grace_period: 10s
    environment:
      CHAOS_BIND: ${PATRONI_CHAOS_BIND:-127.0.0.1}
      # libpq gives up TLS if it may not look into the home, and setpriv keeps that of root.
      HOME: /var/lib/postgresql
      CHAOS_CLUSTER_HOST: haproxy
      CHAOS_CLUSTER_PORT: '5000'
      CHAOS_SUBSCRIBER_SLOT: *slot
      CHAOS_SUPERUSER_PASSWORD: ${PATRONI_CHAOS_SUPERUSER_PASSWORD:-development-only-superuser}
    ports: ['${PATRONI_CHAOS_BIND:-127.0.0.1}:${PATRONI_CHAOS_PORT_SUBSCRIBER:-54329}:5432']
    volumes: ['subscriber:/var/lib/postgresql']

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
  subscriber: { <<: *volume }
