scope: staging
name: ${HOSTNAME}

log:
  level: WARNING
  dir: /var/log/patroni

restapi:
  listen: 0.0.0.0:8008
  connect_address: ${ADDRESS}:8008
  cafile: /etc/patroni/tls/ca.crt
  certfile: /etc/patroni/tls/host.crt
  keyfile: /etc/patroni/tls/host.key
  authentication:
    username: operator
    password: '${REST_PASSWORD}'

etcd3:
  hosts: ${DB1}:2379,${DB2}:2379,${DB3}:2379
  protocol: https
  cacert: /etc/patroni/tls/ca.crt
  cert: /etc/patroni/tls/host.crt
  key: /etc/patroni/tls/host.key

bootstrap:
  initdb:
    - data-checksums
  post_bootstrap: /opt/lab/create-roles
  dcs:
    failsafe_mode: true
    postgresql:
      use_pg_rewind: true
      parameters:
        wal_log_hints: 'on'
        wal_keep_size: 256MB
        max_connections: 200
        max_slot_wal_keep_size: 1GB
        logging_collector: 'on'
        log_directory: /var/log/postgresql
        log_filename: postgresql-%a.log

postgresql:
  listen: 0.0.0.0:5432
  connect_address: ${ADDRESS}:5432
  use_unix_socket: true
  bin_dir: /usr/lib/postgresql/${VERSION}/bin
  data_dir: /var/lib/postgresql/${VERSION}/staging
  parameters:
    unix_socket_directories: /run/postgresql
    ssl: 'on'
    ssl_cert_file: /etc/patroni/tls/host.crt
    ssl_key_file: /etc/patroni/tls/host.key
  pg_hba:
    - local all postgres peer
    - local postgres pgbouncer trust
    - local all all scram-sha-256
    - host all all 127.0.0.1/32 scram-sha-256
    - host replication replicator 127.0.0.1/32 scram-sha-256
    - hostssl replication replicator ${SUBNET} scram-sha-256
    - hostssl all all ${SUBNET} scram-sha-256
  authentication:
    superuser:
      username: postgres
      password: '${SUPERUSER_PASSWORD}'
    replication:
      username: replicator
      password: '${REPLICATION_PASSWORD}'
