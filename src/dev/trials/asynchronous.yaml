name: asynchronous
title: Procedures for a cluster with asynchronous replication
stack: { firstLeader: patroni1, settings: { retryTimeout: 6, maximumLagOnFailover: 100MB } }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  # Without the tag clonefrom on a stale replica, reinit copies from the leader.
  - { id: tag, configure: { tags: { clonefrom: true } }, target: patroni2 }
  - { fault: replay-pause, target: patroni2 }
  - heal: tag
  - { exec: patronictl reinit "$CHAOS_SCOPE" patroni3 --force }
  - { waitForLog: bootstrapped from leader, target: patroni3 }
  - heal: all
  - wait: until-recovered
  # The leader crashes in pause mode, and its PostgreSQL is started by hand.
  - { id: paused, fault: operation, target: leader, operation: maintenance, hold: 2s }
  - { id: death, fault: kill, target: leader, hold: 2s }
  - heal: death
  - { waitForLog: 'PAUSE: postgres is not running', target: { step: paused } }
  - { exec: pg_ctl start -l /var/tmp/by-hand.log, user: postgres, target: { step: paused }, hold: until-recovered }
  - heal: all
  # A copy of the old leader keeps its lost write, and Patroni clones the node after pg_rewind has failed.
  - { sql: CREATE TABLE saved (id int), undo: DROP TABLE saved, hold: 1s }
  - { configure: { postgresql: { remove_data_directory_on_rewind_failure: true } } }
  - { id: old, fault: partition, target: leader, action: reset }
  - { sql: INSERT INTO saved VALUES (1), target: { step: old }, hold: until-failover }
  - exec: |
      s6-svc -wD -d /run/service/patroni
      cp -a "$PGDATA" /var/tmp/copy
      chmod 400 "$PGDATA/postgresql.auto.conf" # pg_rewind fails on a file that it cannot write.
      s6-svc -u /run/service/patroni
    target: { step: old }
    timeout: 90s
  - heal: old
  - { waitForLog: replica has been created using basebackup, target: { step: old }, timeout: 2min }
  - wait: until-recovered
  - { sql: SELECT count(*) FROM saved, target: { step: old }, expect: { output: 0 } }
  - exec: |
      cd /var/tmp/copy
      pg_ctl start -s -D . -l log -o "-p 5544 -c listen_addresses= -c primary_conninfo= -c restore_command= -c archive_mode=off"
      psql -p 5544 -Atc 'SELECT count(*) FROM saved' app
      pg_ctl stop -s -D . -m immediate
      rm -r /var/tmp/copy
    user: postgres
    target: { step: old }
    expect: { output: 1 }
  - heal: all
  # A custom parameter survives a restart of Patroni, and a switchover away from a lossy link.
  - exec: echo "myapp.tenant = 'blue'" >> "$PGDATA/postgresql.base.conf" && pg_ctl reload
    user: postgres
    target: [leader, all-replicas]
  - { fault: process, target: all-replicas, process: patroni, signal: kill, hold: 6s }
  - { fault: packet-loss, target: leader, percent: 10, hold: 3s }
  - { fault: operation, operation: switchover, target: leader, hold: until-failover }
  - heal: all
  - wait: until-recovered
  - { sql: SHOW myapp.tenant, target: [leader, all-replicas], expect: { output: blue } }
  # A leader that gets next to no CPU is powered off.
  - { id: slow, fault: cpu, target: leader, cores: 0.03, hold: 5s }
  - { fault: kill, target: { step: slow }, hold: until-failover }
  - heal: all
expect: { leader: any, writeOutage: any, lostWrites: '>= 0' }
