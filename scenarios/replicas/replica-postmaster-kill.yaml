# yaml-language-server: $schema=../schema.json
name: replica-postmaster-kill
title: PostgreSQL crashes on a replica
act: >
  Nothing: Patroni starts PostgreSQL again. After PostgreSQL has restarted, look for the cause of the crash in
  PostgreSQL's log and in `dmesg`.
description: >
  SIGKILL of a replica's postmaster. Writers must not notice, and the replica has to stream again without a new copy.
reference: Pigsty's HA drills, case 2B
tags: [replica, process, acceptance]
acceptance:
  needs: [replica]
  order: 38
  hits: a replica's PostgreSQL
steps:
  - { fault: process, target: any-replica, process: postmaster, signal: kill, hold: 5s }
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  timeline: same
  rejoin: { means: restart, within: 60s }
