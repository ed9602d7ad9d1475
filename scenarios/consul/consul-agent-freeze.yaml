# yaml-language-server: $schema=../schema.json
name: consul-agent-freeze
title: The leader's Consul agent hangs
act: >
  Nothing while it fails over. Bring the old leader's Consul agent back: Patroni reaches Consul only through that
  agent, so monitor it with `consul members`.
description: >
  The agent on the leader's host is frozen (SIGSTOP), and stays so. Patroni has no other Consul endpoint, although
  three servers are healthy (patroni#1588). It must demote its PostgreSQL before the leader key expires and a
  replica is promoted. The old leader rejoins once its agent resumes.
reference: patroni#1588
tags: [leader, failover, dcs, consul]
stack: { topology: consul, profile: fast }
steps:
  - fault: process
    target: leader
    process: consul-agent
    signal: stop
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: '< 30s'
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: [restart, rewind], within: 75s }
