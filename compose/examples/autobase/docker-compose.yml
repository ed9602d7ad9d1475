# The shape of an autobase cluster with haproxy load balancing: every host has etcd, Patroni, PgBouncer and HAProxy.
# Clients know the HAProxy of each host, port 5000.
x-host: &host
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }
  command: sh /host/start
  volumes: ['./host:/host:ro,z']

services:
  pgnode01: { <<: *host, hostname: pgnode01 }
  pgnode02: { <<: *host, hostname: pgnode02 }
  pgnode03: { <<: *host, hostname: pgnode03 }
