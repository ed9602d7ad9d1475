# yaml-language-server: $schema=../schema.json
name: consul-replica-agent-freeze
title: A replica's Consul agent hangs
act: >
  Bring the Consul agent back soon: while it hangs, its replica cannot be promoted if the leader fails.
description: >
  The agent on a replica's host is frozen for longer than ttl, so its member key expires. Writers must not notice.
reference: Pigsty's HA drills, case 5B
tags: [replica, dcs, consul]
stack: { topology: consul }
steps:
  - { fault: process, target: any-replica, process: consul-agent, signal: stop, hold: 25s }
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  timeline: same
