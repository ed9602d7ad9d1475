# The shape of a Pigsty cluster: Patroni, PgBouncer and HAProxy on every host, services on ports 5433, 5434 and 5436,
# and an etcd that only lets in who has a certificate of the project's own authority.
x-host: &host
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }

x-node: &node
  <<: *host
  command: sh /host/start
  volumes: ['./host:/host:ro,z', 'cert:/pg/cert']
  depends_on:
    certs: { condition: service_completed_successfully }

services:
  certs:
    <<: *host
    command: sh /host/make-certs
    volumes: ['./host:/host:ro,z', 'cert:/pg/cert']
  etcd:
    <<: *host
    command: >-
      etcd --name etcd-1 --data-dir /tmp/etcd
      --listen-client-urls https://0.0.0.0:2379 --advertise-client-urls https://etcd:2379
      --client-cert-auth --trusted-ca-file /pg/cert/ca.crt
      --cert-file /pg/cert/server.crt --key-file /pg/cert/server.key
    volumes: ['cert:/pg/cert']
    depends_on:
      certs: { condition: service_completed_successfully }
  pg-test-1: { <<: *node, hostname: pg-test-1 }
  pg-test-2: { <<: *node, hostname: pg-test-2 }
  pg-test-3: { <<: *node, hostname: pg-test-3 }

volumes:
  cert:
