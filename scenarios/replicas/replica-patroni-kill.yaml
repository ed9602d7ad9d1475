# yaml-language-server: $schema=../schema.json
name: replica-patroni-kill
title: Patroni dies on a replica
act: >
  Nothing: its supervisor starts Patroni again, and PostgreSQL goes on. After Patroni has restarted, look in its log to
  find out why it died.
description: >
  SIGKILL of Patroni on a replica. Its supervisor starts it again, and writers must not notice.
reference: Pigsty's HA drills, case 4B
tags: [replica, process, acceptance]
acceptance:
  needs: [replica]
  order: 32
  hits: a replica's Patroni
steps:
  - { fault: process, target: any-replica, process: patroni, signal: kill, hold: 5s }
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  timeline: same
