# 1 × ZooKeeper, 2 × Patroni/PostgreSQL, 1 × HAProxy with the entry on port 5432. To start it by hand:
# docker compose -f compose/topologies/zookeeper-single/docker-compose.yml up
# The services are those of ../zookeeper/docker-compose.yml. Images are named again: the harness looks for them here.
name: patroni-chaos-zookeeper-single

x-patroni: &patroni
  image: patroni-chaos/patroni-zookeeper:${PATRONI_CHAOS_TAG:-local}
  environment:
    CHAOS_DCS: '{"zookeeper": {"hosts": ["zookeeper1:2181"]}}'

services:
  zookeeper1:
    extends: { file: ../zookeeper/docker-compose.yml, service: zookeeper1 }
    image: patroni-chaos/zookeeper:${PATRONI_CHAOS_TAG:-local}
    environment:
      CHAOS_ZOOKEEPER_SERVERS: zookeeper1

  patroni1:
    extends: { file: ../zookeeper/docker-compose.yml, service: patroni1 }
    <<: *patroni
  patroni2:
    extends: { file: ../zookeeper/docker-compose.yml, service: patroni2 }
    <<: *patroni
  haproxy:
    extends: { file: ../zookeeper/docker-compose.yml, service: haproxy }

networks:
  cluster:
    driver: bridge
    # Explicit, since an engine may enable it by default, and partitions have rules for IPv4 only.
    enable_ipv6: false
    labels: &labels
      patroni-chaos.project: patroni-chaos
      patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}

volumes:
  zookeeper1: { labels: *labels }
  patroni1: { labels: *labels }
  patroni2: { labels: *labels }
