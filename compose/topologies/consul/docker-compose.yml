# 3 × Consul, 3 × Patroni/PostgreSQL, 1 × HAProxy: the default stack, with another DCS. To start it by hand:
# docker compose -f compose/topologies/consul/docker-compose.yml up
name: patroni-chaos-consul

x-consul: &consul
  image: patroni-chaos/consul:${PATRONI_CHAOS_TAG:-local}
  build: &build
    context: ../../images
    target: consul
    args:
      SUITE: ${PATRONI_CHAOS_SUITE:-trixie}
  labels:
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}
    patroni-chaos.role: consul
  environment:
    CHAOS_CONSUL_SERVERS: &servers consul1 consul2 consul3
    CHAOS_CONSUL_SETTINGS: |
      performance { raft_multiplier = ${PATRONI_CHAOS_CONSUL_RAFT_MULTIPLIER:-1} }
      autopilot { cleanup_dead_servers = ${PATRONI_CHAOS_CONSUL_CLEANUP_DEAD_SERVERS:-true} }
  networks: [cluster]
  restart: 'no'
  stop_grace_period: 10s

x-patroni: &patroni
  image: patroni-chaos/patroni-consul:${PATRONI_CHAOS_TAG:-local}
  build:
    <<: *build
    target: patroni-consul
  environment:
    # Patroni asks the agent on its own host.
    CHAOS_DCS: '{"consul": {"host": "127.0.0.1:8500", "checks": [${PATRONI_CHAOS_CONSUL_CHECKS:+"serfHealth"}]}}'
    CHAOS_CONSUL_SERVERS: *servers
    # vip-manager: the place of its address from the end of the network, as in ../consul.yaml.
    CHAOS_VIP: '13'
    CHAOS_VIP_MANAGER_INTERVAL: ${PATRONI_CHAOS_VIP_MANAGER_INTERVAL:-1000}
  # For vip-manager.
  cap_add: [NET_ADMIN, NET_RAW]
  # As on a database host: what clients still send to an address that has left is dropped, not passed on.
  sysctls: { net.ipv4.ip_forward: '0' }

x-volume: &volume
  labels:
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}

services:
  consul1:
    <<: *consul
    hostname: consul1
    ports: ['127.0.0.1:${PATRONI_CHAOS_PORT_CONSUL1:-8501}:8500']
    volumes: ['consul1:/var/lib/consul']
  consul2:
    <<: *consul
    hostname: consul2
    ports: ['127.0.0.1:${PATRONI_CHAOS_PORT_CONSUL2:-8502}:8500']
    volumes: ['consul2:/var/lib/consul']
  consul3:
    <<: *consul
    hostname: consul3
    ports: ['127.0.0.1:${PATRONI_CHAOS_PORT_CONSUL3:-8503}:8500']
    volumes: ['consul3:/var/lib/consul']

  patroni1:
    extends: { file: ../../docker-compose.yml, service: patroni1 }
    <<: *patroni
  patroni2:
    extends: { file: ../../docker-compose.yml, service: patroni2 }
    <<: *patroni
  patroni3:
    extends: { file: ../../docker-compose.yml, service: patroni3 }
    <<: *patroni
  haproxy:
    extends: { file: ../../docker-compose.yml, service: haproxy }

networks:
  cluster:
    driver: bridge
    # Explicit, since an engine may enable it by default, and partitions have rules for IPv4 only.
    enable_ipv6: false
    labels:
      patroni-chaos.project: patroni-chaos
      patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}

volumes:
  consul1: { <<: *volume }
  consul2: { <<: *volume }
  consul3: { <<: *volume }
  patroni1: { <<: *volume }
  patroni2: { <<: *volume }
  patroni3: { <<: *volume }
