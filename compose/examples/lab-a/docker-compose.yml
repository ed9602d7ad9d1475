# One etcd, two members, no proxy. Clients have the list of both.
x-member: &member
  image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
  build: { context: ../../images, target: all-in-one }
  user: postgres
  command: patroni /etc/patroni.yml
  depends_on: [etcd]
  restart: unless-stopped
  networks: [pgnet]

services:
  etcd:
    image: patroni-chaos/all-in-one:${PATRONI_CHAOS_TAG:-local}
    build: { context: ../../images, target: all-in-one }
    command: >-
      etcd --name etcd --data-dir /tmp/etcd
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
    networks: [pgnet]
  pg1:
    <<: *member
    hostname: pg1
    ports: ['127.0.0.1::5432', '127.0.0.1::8008']
    volumes: ['./pg1.yml:/etc/patroni.yml:ro,z', 'pg1:/var/lib/postgresql']
  pg2:
    <<: *member
    hostname: pg2
    ports: ['127.0.0.1::5432', '127.0.0.1::8008']
    volumes: ['./pg2.yml:/etc/patroni.yml:ro,z', 'pg2:/var/lib/postgresql']

networks:
  pgnet:
    driver: bridge

volumes:
  pg1:
  pg2:
