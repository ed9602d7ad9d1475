x-etcd: &etcd
  ALLOW_NONE_AUTHENTICATION: 'yes'
  ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
  ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380

services:
  etcd1:
    image: bitnami/etcd:3.5.16
    restart: unless-stopped
    environment:
      <<: *etcd
      ETCD_NAME: etcd1
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd1:2380
  etcd2:
    image: bitnami/etcd:3.5.16
    restart: unless-stopped
    environment:
      <<: *etcd
      ETCD_NAME: etcd2
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd2:2380
  etcd3:
    image: bitnami/etcd:3.5.16
    restart: unless-stopped
    environment:
      <<: *etcd
      ETCD_NAME: etcd3
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd3:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd3:2380

  pg1:
    image: patroni
    entrypoint: [patroni]
    restart: unless-stopped
    ports: ['5431:5432']
    environment:
      PATRONI_CONFIGURATION: |
        scope: demo
        name: pg1
        restapi: { listen: '0.0.0.0:8008', connect_address: 'pg1:8008' }
        etcd3: { hosts: 'etcd1:2379,etcd2:2379,etcd3:2379' }
        bootstrap:
          dcs:
            ttl: 20
            loop_wait: 5
            retry_timeout: 5
            failsafe_mode: true
            postgresql:
              use_pg_rewind: true
              parameters:
                max_connections: 100
        postgresql:
          listen: 0.0.0.0:5432
          connect_address: pg1:5432
          data_dir: /var/lib/postgresql/data/pgdata
          pg_hba:
            - local all all trust
            - host replication replicator all md5
            - host all all all md5
          authentication:
            superuser: { username: postgres, password: made-up-1 }
            replication: { username: replicator, password: made-up-2 }

  pg2:
    image: patroni
    entrypoint: [patroni]
    restart: unless-stopped
    ports: ['5432:5432']
    environment:
      PATRONI_CONFIGURATION: |
        scope: demo
        name: pg2
        restapi: { listen: '0.0.0.0:8008', connect_address: 'pg2:8008' }
        etcd3: { hosts: 'etcd1:2379,etcd2:2379,etcd3:2379' }
        bootstrap:
          dcs:
            ttl: 20
            loop_wait: 5
            retry_timeout: 5
            failsafe_mode: true
            postgresql:
              use_pg_rewind: true
              parameters:
                max_connections: 100
        postgresql:
          listen: 0.0.0.0:5432
          connect_address: pg2:5432
          data_dir: /var/lib/postgresql/data/pgdata
          pg_hba:
            - local all all trust
            - host replication replicator all md5
            - host all all all md5
          authentication:
            superuser: { username: postgres, password: made-up-1 }
            replication: { username: replicator, password: made-up-2 }
