# yaml-language-server: $schema=../schema.json
name: leader-diverged
title: The leader dies with WAL that no replica has
act: >
  Nothing while it fails over. pg_rewind will discard the old leader's last writes, so if they matter,
  {do:save-lost-writes}.
description: >
  The replicas lose the leader for a second, and then it dies. So it cannot follow its successor without pg_rewind or a
  new copy. In leader-kill, chance decides that.
reference: use_pg_rewind in Patroni's docs/dynamic_configuration.rst
tags: [leader, failover, acceptance]
acceptance:
  needs: [replica]
  decides: [rto, rpo, integrity]
  order: 130
  hits: replication, then leader
steps:
  - { fault: partition, target: all-replicas, from: leader, hold: 1s }
  - { fault: kill, target: leader, hold: until-failover }
  - heal: all
expect:
  leader: changes
  writeOutage: '< 30s'
  lostWrites: { sync: 0, async: bounded }
  timeline: '+1'
  rejoin: { means: [rewind, basebackup], within: 60s }
