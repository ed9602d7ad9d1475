# yaml-language-server: $schema=../schema.json
name: max-connections-lowered
title: max_connections is lowered, and a replica restarts first
act: >
  After lowering max_connections, restart the leader before the replicas. A replica that restarted before the leader
  keeps the old value, and needs a second restart.
description: >
  PostgreSQL does not start a replica with fewer connections than its primary has. Patroni avoids that: it starts the
  replica with the old value from pg_controldata. The new one applies only after the leader has restarted.
reference: patroni#633
tags: [incident, replica]
stack: { firstLeader: patroni1 }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - configure: { postgresql: { parameters: { max_connections: 80 } } }
    keep: true
  - { fault: operation, operation: restart, target: patroni2, hold: until-recovered }
  - sql: SELECT current_setting('max_connections')::int > 80
    target: patroni2
    expect: { output: t }
  - { fault: operation, operation: restart, target: leader, hold: until-recovered }
  # A replica replays from its last restartpoint, which has to be after the change.
  - { sql: CHECKPOINT, hold: until-recovered }
  - { fault: operation, operation: restart, target: patroni2, hold: until-recovered }
  - { sql: SHOW max_connections, target: patroni2, expect: { output: 80 } }
expect:
  leader: stays
  writeOutage: any
  timeline: same
