# The shape of EDB's reference architecture with EDB Postgres Advanced Server: three etcd, three members on port 5444
# whose superuser is enterprisedb, a REST API with TLS, and HAProxy.
x-etcd: &etcd
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }
  environment: &etcd-environment
    ETCD_DATA_DIR: /tmp/etcd
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_INITIAL_CLUSTER: pgetcd1=http://pgetcd1:2380,pgetcd2=http://pgetcd2:2380,pgetcd3=http://pgetcd3:2380
    ETCD_INITIAL_CLUSTER_STATE: new
  command: etcd
x-member: &member
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }
  user: postgres
  command: sh /etc/patroni/start
  volumes: ['./patroni:/etc/patroni:ro,z']

services:
  pgetcd1:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: pgetcd1
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://pgetcd1:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://pgetcd1:2379
  pgetcd2:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: pgetcd2
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://pgetcd2:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://pgetcd2:2379
  pgetcd3:
    <<: *etcd
    environment:
      <<: *etcd-environment
      ETCD_NAME: pgetcd3
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://pgetcd3:2380
      ETCD_ADVERTISE_CLIENT_URLS: http://pgetcd3:2379

  pgpatroni1: { <<: *member, hostname: pgpatroni1 }
  pgpatroni2: { <<: *member, hostname: pgpatroni2 }
  pgpatroni3: { <<: *member, hostname: pgpatroni3 }

  pghaproxy:
    image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
    build: { context: ../../images, target: all-in-one }
    command: haproxy -W -db -f /etc/haproxy/haproxy.cfg
    volumes: ['./haproxy.cfg:/etc/haproxy/haproxy.cfg:ro,z']
    ports: ['127.0.0.1:5000:5000', '127.0.0.1:5001:5001']
    depends_on: [pgpatroni1, pgpatroni2, pgpatroni3]
