# yaml-language-server: $schema=../schema.json
name: memory-pressure
title: The leader is short of memory
act: >
  Find what uses the memory, including the page cache. If the OOM killer has killed PostgreSQL (see `dmesg`), Patroni
  restarts PostgreSQL by itself.
description: >
  The leader's container may have 144 MB, its page cache included, for 20 s.
reference: PostgreSQL documentation, Linux Memory Overcommit
tags: [leader, resources]
# A server that has run for long has more of its shared buffers in use than it may have here.
stack: { topology: haproxy, profile: fast, fresh: true }
steps:
  - fault: memory
    target: leader
    size: 144MB
    hold: 20s
  - heal: all
expect:
  leader: stays
  writeOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
