# yaml-language-server: $schema=../schema.json
name: rewind-source-freeze
title: The new leader freezes while the old leader rewinds from it
act: >
  Alert on any pg_rewind that makes no progress. If one hangs, {do:move-data-aside}.
description: >
  The old leader returns and begins its rewind, and then the new leader freezes. The third node takes over, but
  pg_rewind goes on waiting for the frozen one. The scenario ends with the remedy, a new copy.
  `patronictl reinit --force` is not reliable here: Patroni 4.0.7 can begin another rewind beside the reinit. That
  replaces the password file, and pg_basebackup can then get stuck asking for a password.
reference: patroni#3720
hazard: >
  Patroni gives pg_rewind no deadline, and does not cancel it when the leader changes. The cluster runs on one node
  until the source answers or an operator steps in.
tags: [incident, hazard, leader, failover]
stack: { firstLeader: patroni1 }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: kill, target: leader, hold: until-failover }
  # Eight WAL segments to copy, so that the rewind is not over before the freeze.
  - id: source
    sql: SELECT count(pg_logical_emit_message(false, '', '') < pg_switch_wal()) FROM generate_series(1, 8)
    hold: 3s
  - heal: all
  - { waitForLog: running pg_rewind from dbname, target: patroni1 }
  - { fault: pause, target: { step: source }, hold: until-failover }
  - wait: 10s
  - exec: cat /proc/[0-9]*/comm | grep -x pg_rewind
    target: patroni1
  - exec: |
      s6-svc -wd -d /run/service/patroni
      mv "$PGDATA" "$PGDATA.old"
      s6-svc -u /run/service/patroni
    target: patroni1
  - { waitForLog: started streaming WAL, target: patroni1 }
expect:
  leader: changes
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  # The thawed leader may take writes: docs/reference/findings.md#thawed-leader.
  staleWrites: '>= 0'
