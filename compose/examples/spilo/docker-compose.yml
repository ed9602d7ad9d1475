# The shape of a Spilo cluster: everything is said in the environment, patroni.yml is made from it when a container
# starts, a supervisor runs Patroni, and PostgreSQL refuses sessions without TLS.
x-spilo: &spilo
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }
  entrypoint: /launch.sh
  volumes: ['./launch.sh:/launch.sh:ro,z']
  environment: &environment
    SCOPE: acid-minimal
    ETCD3_HOSTS: etcd:2379
    APIPORT: '8008'
    PGPASSWORD_SUPERUSER: zalando
    PGUSER_STANDBY: standby
    PGPASSWORD_STANDBY: standby

services:
  etcd:
    image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
    build: { context: ../../images, target: all-in-one }
    command: >-
      etcd --data-dir /tmp/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
  spilo-0:
    <<: *spilo
    hostname: spilo-0
  spilo-1:
    <<: *spilo
    hostname: spilo-1
  haproxy:
    image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
    build: { context: ../../images, target: all-in-one }
    command: haproxy -W -db -f /haproxy.cfg
    volumes: ['./haproxy.cfg:/haproxy.cfg:ro,z']
    ports: ['127.0.0.1:5000:5000', '127.0.0.1:5001:5001']
    depends_on: [spilo-0, spilo-1]
