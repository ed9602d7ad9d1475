# One ZooKeeper, two members, and HAProxy with a single port, the one that PostgreSQL usually has.
x-member: &member
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }
  user: postgres
  command: patroni /patroni.yml
  volumes: ['./patroni.yml:/patroni.yml:ro,z']
  depends_on: [zoo]

services:
  zoo:
    image: patroni-chaos/zookeeper:${PATRONI_CHAOS_TAG:-local}
    build: { context: ../../images, target: zookeeper }
    hostname: zoo1
    environment:
      CHAOS_ZOOKEEPER_SERVERS: zoo1
  postgres1:
    <<: *member
    environment:
      PATRONI_NAME: postgres1
      PATRONI_RESTAPI_CONNECT_ADDRESS: postgres1:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: postgres1:5432
  postgres2:
    <<: *member
    environment:
      PATRONI_NAME: postgres2
      PATRONI_RESTAPI_CONNECT_ADDRESS: postgres2:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: postgres2:5432
  haproxy:
    image: patroni-chaos/haproxy:${PATRONI_CHAOS_TAG:-local}
    build: { context: ../../images, target: haproxy }
    command: haproxy -f /usr/local/etc/haproxy/haproxy.cfg
    volumes: ['./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro,z']
    ports: ['127.0.0.1:5432:5432', '127.0.0.1:7000:7000']
    # As the first process of its container it would ignore SIGTERM.
    init: true
    depends_on: [postgres1, postgres2]
