# Three etcd, two members with PgBouncer beside them, and two HAProxy hosts with keepalived.
x-image: &image
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }

x-etcd: &etcd
  <<: *image
  environment: &etcd-environment
    ETCD_DATA_DIR: /tmp/etcd
    ETCD_HEARTBEAT_INTERVAL: 1000
    ETCD_ELECTION_TIMEOUT: 5000
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
  command: sh -c 'exec etcd --name $$HOSTNAME --initial-advertise-peer-urls http://$$HOSTNAME:2380
    --advertise-client-urls http://$$HOSTNAME:2379'

x-database: &database
  <<: *image
  command: sh /host/database
  volumes: ['./host:/host:ro,z']

x-proxy: &proxy
  <<: *image
  command: sh /host/proxy
  volumes: ['./host:/host:ro,z']
  cap_add: [NET_ADMIN, NET_RAW]
  depends_on: [pg1, pg2]

services:
  etcd1: { <<: *etcd, hostname: etcd1 }
  etcd2: { <<: *etcd, hostname: etcd2 }
  etcd3: { <<: *etcd, hostname: etcd3 }
  pg1: { <<: *database, hostname: pg1 }
  pg2: { <<: *database, hostname: pg2 }
  haproxy1: { <<: *proxy, hostname: haproxy1, environment: { STATE: MASTER, PRIORITY: 100 } }
  haproxy2: { <<: *proxy, hostname: haproxy2, environment: { STATE: BACKUP, PRIORITY: 90 } }
