# The shape of Patroni's own docker-compose.yml: 3 × etcd, 3 × Patroni and HAProxy in one image, credentials in the
# environment, and no published port but HAProxy's. HAProxy's servers come from the DCS, as confd writes them there.
version: '2'

networks:
  demo:

x-image: &image
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }
  user: postgres
  working_dir: /var/lib/postgresql
  entrypoint: [sh, /docker/entrypoint.sh]
  volumes: ['./docker:/docker:ro,z']
  networks: [demo]

services:
  etcd1: &etcd
    <<: *image
    environment:
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
      ETCD_INITIAL_CLUSTER_STATE: new
      ETCD_INITIAL_CLUSTER_TOKEN: tutorial
    container_name: demo-etcd1
    hostname: etcd1
    command: etcd --name etcd1 --initial-advertise-peer-urls http://etcd1:2380
  etcd2:
    <<: *etcd
    container_name: demo-etcd2
    hostname: etcd2
    command: etcd --name etcd2 --initial-advertise-peer-urls http://etcd2:2380
  etcd3:
    <<: *etcd
    container_name: demo-etcd3
    hostname: etcd3
    command: etcd --name etcd3 --initial-advertise-peer-urls http://etcd3:2380

  haproxy:
    <<: *image
    env_file: docker/patroni.env
    hostname: haproxy
    container_name: demo-haproxy
    ports: ['127.0.0.1:5000:5000', '127.0.0.1:5001:5001']
    # As the first process of its container it would ignore SIGTERM.
    init: true
    command: haproxy
    environment: &members
      ETCDCTL_ENDPOINTS: http://etcd1:2379,http://etcd2:2379,http://etcd3:2379
      PATRONI_ETCD3_HOSTS: "'etcd1:2379','etcd2:2379','etcd3:2379'"
      PATRONI_SCOPE: demo

  patroni1: &patroni
    <<: *image
    env_file: docker/patroni.env
    hostname: patroni1
    container_name: demo-patroni1
    environment: { <<: *members, PATRONI_NAME: patroni1 }
  patroni2:
    <<: *patroni
    hostname: patroni2
    container_name: demo-patroni2
    environment: { <<: *members, PATRONI_NAME: patroni2 }
  patroni3:
    <<: *patroni
    hostname: patroni3
    container_name: demo-patroni3
    environment: { <<: *members, PATRONI_NAME: patroni3 }
