# 1 × etcd, 2 × Patroni/PostgreSQL, no proxy. To start it by hand:
# docker compose -f compose/topologies/minimal/docker-compose.yml up
# The services are those of ../../docker-compose.yml, with its variables, defaults and images.
name: patroni-chaos-minimal

services:
  etcd1:
    extends: { file: ../../docker-compose.yml, service: etcd1 }
    environment:
      ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380

  patroni1:
    extends: { file: ../../docker-compose.yml, service: patroni1 }
    environment:
      CHAOS_ETCD_HOSTS: etcd1:2379
  patroni2:
    extends: { file: ../../docker-compose.yml, service: patroni2 }
    environment:
      CHAOS_ETCD_HOSTS: etcd1:2379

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
  patroni1: { labels: *labels }
  patroni2: { labels: *labels }
