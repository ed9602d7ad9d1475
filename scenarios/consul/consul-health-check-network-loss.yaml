# yaml-language-server: $schema=../schema.json
name: consul-health-check-network-loss
title: The leader loses its network, and Consul ends its session early
act: >
  With `consul.checks`, a replica can be promoted before the old leader demotes itself. Unless a faster failover is
  worth that risk, {do:consul-no-checks}.
description: >
  As consul-leader-network-loss, with `checks: [serfHealth]`. Consul's other members declare the agent failed after
  some seconds, whatever the ttl, and Consul ends the session and deletes the leader key (patroni#2868). The
  replicas race for the key at once.
reference: patroni#2868, docs/reference/findings.md#consul-health-check
tags: [leader, failover, network, consul]
hazard: >
  The key goes long before ttl, while the old leader may still take writes of clients that reach it. `checks: []`,
  Patroni's default, closes this.
stack: { topology: consul, profile: fast, settings: { consulChecks: serfHealth } }
steps:
  - fault: partition
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  # Well before ttl, 20 s.
  writeOutage: '< 18s'
  lostWrites: { sync: 0, async: bounded }
  misroutes: 0
  timeline: '+1'
  rejoin: { means: [restart, rewind], within: 120s }
