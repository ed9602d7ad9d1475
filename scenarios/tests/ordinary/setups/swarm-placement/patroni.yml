scope: shop
restapi:
  listen: 0.0.0.0:8008
etcd3:
  hosts: store-a:2379,store-b:2379,store-c:2379
bootstrap:
  dcs:
    ttl: 30
    loop_wait: 10
    retry_timeout: 10
    postgresql:
      use_pg_rewind: true
  initdb: [data-checksums]
postgresql:
  listen: 0.0.0.0:5432
  data_dir: /srv/pg/data
  pg_hba:
    - local all all peer
    - host replication copier 0.0.0.0/0 scram-sha-256
    - host all all 0.0.0.0/0 scram-sha-256
  authentication:
    superuser: { username: postgres, password: example-one }
    replication: { username: copier, password: example-two }
