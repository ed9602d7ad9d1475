services:
  store-a:
    image: coreos/etcd:v3.5.16
    command:
      - etcd
      - --name=store-a
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://store-a:2379
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://store-a:2380
      - --initial-cluster=store-a=http://store-a:2380,store-b=http://store-b:2380,store-c=http://store-c:2380
    deploy:
      placement:
        constraints: [node.hostname == machine-a]
  pg-a:
    image: own-database
    entrypoint: [patroni, /etc/patroni.yml]
    volumes: [./patroni.yml:/etc/patroni.yml:ro]
    environment:
      PATRONI_NAME: pg-a
      PATRONI_RESTAPI_CONNECT_ADDRESS: pg-a:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: pg-a:5432
    deploy:
      placement:
        constraints: [node.hostname == machine-a]
  store-b:
    image: coreos/etcd:v3.5.16
    command:
      - etcd
      - --name=store-b
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://store-b:2379
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://store-b:2380
      - --initial-cluster=store-a=http://store-a:2380,store-b=http://store-b:2380,store-c=http://store-c:2380
    deploy:
      placement:
        constraints: [node.hostname == machine-b]
  pg-b:
    image: own-database
    entrypoint: [patroni, /etc/patroni.yml]
    volumes: [./patroni.yml:/etc/patroni.yml:ro]
    environment:
      PATRONI_NAME: pg-b
      PATRONI_RESTAPI_CONNECT_ADDRESS: pg-b:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: pg-b:5432
    deploy:
      placement:
        constraints: [node.hostname == machine-b]
  store-c:
    image: coreos/etcd:v3.5.16
    command:
      - etcd
      - --name=store-c
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://store-c:2379
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://store-c:2380
      - --initial-cluster=store-a=http://store-a:2380,store-b=http://store-b:2380,store-c=http://store-c:2380
    deploy:
      placement:
        constraints: [node.hostname == machine-c]
  pg-c:
    image: own-database
    entrypoint: [patroni, /etc/patroni.yml]
    volumes: [./patroni.yml:/etc/patroni.yml:ro]
    environment:
      PATRONI_NAME: pg-c
      PATRONI_RESTAPI_CONNECT_ADDRESS: pg-c:8008
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: pg-c:5432
    deploy:
      placement:
        constraints: [node.hostname == machine-c]
