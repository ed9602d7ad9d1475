name: more-wal-senders
title: A base backup that lacks WAL senders succeeds once there are more
stack: { dcsNodes: 1, firstLeader: patroni1, postgresql: { max_wal_senders: 3 } }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - exec: |
      mkdir -p /var/tmp/wal
      PGPASSWORD=$(python3 -c "import yaml; print(yaml.safe_load(open('/etc/patroni/patroni.yml'))['postgresql']['authentication']['replication']['password'])") \
        setsid pg_receivewal -U replicator -D /var/tmp/wal >/dev/null 2>&1 &
    user: postgres
    hold: 2s
  - exec: patronictl reinit "$CHAOS_SCOPE" patroni3 --force
  - { waitForLog: exceeds "max_wal_senders", target: patroni3 }
  - { configure: { postgresql: { parameters: { max_wal_senders: 10 } } }, keep: true, hold: 2s }
  - exec: patronictl restart "$CHAOS_SCOPE" patroni2 --force
  - exec: patronictl restart "$CHAOS_SCOPE" patroni1 --force
  - { waitForLog: bootstrapped from leader, target: patroni3 }
  - wait: until-recovered
expect: { leader: stays, writeOutage: < 15s }
