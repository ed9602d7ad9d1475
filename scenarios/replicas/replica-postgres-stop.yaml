# yaml-language-server: $schema=../schema.json
name: replica-postgres-stop
title: PostgreSQL is stopped by hand on a replica
act: >
  Nothing: Patroni starts PostgreSQL again. It does so whenever it runs and is not paused.
description: >
  An administrator runs pg_ctl stop on a replica. Patroni has to start PostgreSQL again, and writers must not notice.
reference: Pigsty's HA drills, case 3B
tags: [replica, process, acceptance]
acceptance:
  needs: [replica]
  order: 37
  hits: a replica's PostgreSQL
  onlyOnCopy: It runs pg_ctl as the user postgres, which a game day does not do.
steps:
  - { exec: pg_ctl stop --mode fast --no-wait, user: postgres, target: any-replica, hold: 5s }
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  timeline: same
