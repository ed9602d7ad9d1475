# yaml-language-server: $schema=../schema.json
name: rewind-off
title: The old leader has diverged, and use_pg_rewind is off
act: >
  If the old leader's last writes matter, {do:save-lost-writes}. It does not come back by itself, so {do:reinit}.
description: >
  The leader dies with writes that no replica has. use_pg_rewind is off, which is Patroni's default. The node starts as
  a replica on its old timeline and never follows the new leader. Patroni reports it as running, so HAProxy may send it
  reads.
reference: use_pg_rewind in Patroni's docs/dynamic_configuration.rst
tags: [leader, failover, hazard]
hazard: >
  The cluster has one replica less, and that node serves old rows, until it is reinitialised. use_pg_rewind or
  remove_data_directory_on_diverged_timelines brings it back.
stack:
  profile: fast
  fresh: true
  patroni: { postgresql: { use_pg_rewind: false } }
steps:
  - { fault: partition, target: all-replicas, from: leader, hold: 1s }
  - { fault: kill, target: leader, hold: until-failover }
  - heal: all
expect:
  leader: changes
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  timeline: '+1'
  rejoin: never
