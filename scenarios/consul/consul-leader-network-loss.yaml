# yaml-language-server: $schema=../schema.json
name: consul-leader-network-loss
title: The leader and its Consul agent lose their network
act: >
  Nothing while it fails over. If failover took less than ttl − loop_wait, suspect that health checks (`consul.checks`)
  or a Consul server on the database host ended Patroni's session early.
description: >
  As leader-network-loss, in a cluster on Consul. Consul's members soon declare the agent failed, but the session
  has no health check (`checks: []`), so it lives for its ttl and the leader has the time to demote itself. With a
  session that ends with its agent, replicas raced for the key within 15 s, whatever the ttl (patroni#2868, #522).
reference: patroni#2868, patroni#522
tags: [leader, failover, network, consul]
stack: { topology: consul, profile: fast }
steps:
  - fault: partition
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  # As leader-network-loss.
  rejoin: { means: [restart, rewind], within: 120s }
