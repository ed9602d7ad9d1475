scope: staging
name: ${HOSTNAME}

restapi:
  listen: 0.0.0.0:8008
  connect_address: ${ADDRESS}:8008
  authentication:
    username: operator
    password: '${REST_PASSWORD}'

etcd3:
  hosts: ${DB1}:2379,${DB2}:2379,${DB3}:2379

bootstrap:
  initdb:
    - data-checksums
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 5
    postgresql:
      use_pg_rewind: true
      parameters:
        wal_log_hints: 'on'
        wal_keep_size: 256MB
        max_connections: 200
        max_slot_wal_keep_size: 1GB

postgresql:
  listen: 0.0.0.0:5432
  connect_address: ${ADDRESS}:5432
  bin_dir: /usr/lib/postgresql/${VERSION}/bin
  data_dir: /var/lib/postgresql/${VERSION}/staging
  parameters:
    unix_socket_directories: /run/postgresql
  pg_hba:
    - local all all peer
    - host all all 127.0.0.1/32 scram-sha-256
    - host replication replicator 127.0.0.1/32 scram-sha-256
    - host replication replicator ${SUBNET} scram-sha-256
    - host all all ${SUBNET} scram-sha-256
  authentication:
    superuser:
      username: postgres
      password: '${SUPERUSER_PASSWORD}'
    replication:
      username: replicator
      password: '${REPLICATION_PASSWORD}'
