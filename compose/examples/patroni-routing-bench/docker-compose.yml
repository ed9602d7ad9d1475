# The shape of a combination of patroni-routing-bench: one Consul, three members on two networks, an HAProxy with
# frontends and backends, and a client. No port of the members is published.
x-member: &member
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }
  user: postgres
  command: patroni /etc/patroni/patroni.yml
  depends_on: [consul-server]
  networks: [bench, dashboard]

services:
  consul-server:
    image: patroni-chaos/consul:${PATRONI_CHAOS_TAG:-local}
    build: { context: ../../images, target: consul }
    container_name: prb-06-consul
    command: consul agent -server -config-file=/consul.json -bind='{{ GetInterfaceIP "eth0" }}' -data-dir=/tmp/consul
    volumes: ['./config/consul.json:/consul.json:ro,z']
    ports: ['127.0.0.1:8500:8500']
    networks: [bench, dashboard]

  patroni-node1:
    <<: *member
    container_name: prb-06-node1
    hostname: patroni-node1
    environment:
      PATRONI_NAME: patroni-node1
      PATRONI_RESTAPI_CONNECT_ADDRESS: patroni-node1:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: patroni-node1:5432
    volumes: ['./config/patroni.yml:/etc/patroni/patroni.yml:ro,z', 'pg_logs_node1:/var/log/postgresql']
  patroni-node2:
    <<: *member
    container_name: prb-06-node2
    hostname: patroni-node2
    environment:
      PATRONI_NAME: patroni-node2
      PATRONI_RESTAPI_CONNECT_ADDRESS: patroni-node2:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: patroni-node2:5432
    volumes: ['./config/patroni.yml:/etc/patroni/patroni.yml:ro,z', 'pg_logs_node2:/var/log/postgresql']
  patroni-node3:
    <<: *member
    container_name: prb-06-node3
    hostname: patroni-node3
    environment:
      PATRONI_NAME: patroni-node3
      PATRONI_RESTAPI_CONNECT_ADDRESS: patroni-node3:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: patroni-node3:5432
    volumes: ['./config/patroni.yml:/etc/patroni/patroni.yml:ro,z', 'pg_logs_node3:/var/log/postgresql']

  haproxy:
    image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
    build: { context: ../../images, target: all-in-one }
    container_name: prb-06-haproxy
    command: haproxy -W -db -f /usr/local/etc/haproxy/haproxy.cfg
    volumes: ['./config/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro,z']
    ports: ['127.0.0.1:5000:5000', '127.0.0.1:5001:5001', '127.0.0.1:8404:8404']
    depends_on: [patroni-node1, patroni-node2, patroni-node3]
    networks: [bench, dashboard]

  client:
    image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
    build: { context: ../../images, target: all-in-one }
    container_name: prb-06-client
    command: sleep infinity
    networks: [bench]

networks:
  bench:
  dashboard:

volumes:
  pg_logs_node1:
  pg_logs_node2:
  pg_logs_node3:
