name: more-wal-senders
title: A base backup that lacks WAL senders succeeds once there are more
stack: { nodes: 2, dcsNodes: 1, firstLeader: patroni1, postgresql: { max_wal_senders: 3 } }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - exec: |
      export PGPASSWORD=$(python3 -c "import yaml; print(yaml.safe_load(open('/etc/patroni/patroni.yml'))['postgresql']['authentication']['replication']['password'])")
      for n in 1 2; do
        mkdir -p /var/tmp/wal$n
        setsid pg_receivewal -U replicator -D /var/tmp/wal$n >/dev/null 2>&1 &
      done
    user: postgres
    hold: 2s
  - exec: patronictl reinit "$CHAOS_SCOPE" patroni2 --force
  - { waitForLog: exceeds "max_wal_senders", target: patroni2 }
  - { configure: { postgresql: { parameters: { max_wal_senders: 10 } } }, keep: true, hold: 2s }
  - exec: patronictl restart "$CHAOS_SCOPE" patroni1 --force
  - { waitForLog: bootstrapped from leader, target: patroni2 }
  - wait: until-recovered
expect: { leader: stays, writeOutage: < 15s }
