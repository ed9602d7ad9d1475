# Percona's guide: three hosts with etcd and Patroni side by side, and a fourth one with HAProxy.
x-host: &host
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }
  command: sh /host/start
  volumes: ['./host:/host:ro,z']

services:
  node1:
    <<: *host
    hostname: node1
  node2:
    <<: *host
    hostname: node2
  node3:
    <<: *host
    hostname: node3
  haproxy-demo:
    image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
    build: { context: ../../images, target: all-in-one }
    command: haproxy -W -db -f /etc/haproxy/haproxy.cfg
    volumes: ['./haproxy.cfg:/etc/haproxy/haproxy.cfg:ro,z']
    ports: ['127.0.0.1:5000:5000', '127.0.0.1:7000:7000']
    # It ends if it does not know one of their names.
    depends_on: [node1, node2, node3]
