# yaml-language-server: $schema=../schema.json
name: consul-leader-kill
title: The leader dies in a cluster on Consul
act: >
  Nothing while it fails over. After the failover, check that the old leader streams again (`patronictl list`), and that
  its Consul agent is back (`consul members`).
description: >
  As leader-kill, with three Consul servers in the place of etcd and an agent beside each Patroni. The leader's
  container is killed (SIGKILL), its agent with it. Nothing releases the leader key: Consul ends the leader's session
  after twice its TTL, for which Patroni asks for half of ttl, and deletes the key with it. So the outage is that of
  leader-kill.
reference: Patroni's docs/replication_modes.rst
tags: [leader, failover, consul]
stack: { topology: consul, profile: fast }
steps:
  - fault: kill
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
  rejoin: { means: any, within: 60s }
