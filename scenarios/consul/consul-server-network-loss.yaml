# yaml-language-server: $schema=../schema.json
name: consul-server-network-loss
title: The leader loses its network, and its agent is a Consul server
act: >
  Look for writes that the cut-off leader took after the failover. Consul's autopilot ended its session early;
  `patroni-chaos audit` prints the fix (`consul-autopilot`).
description: >
  Three hosts each run Patroni and a Consul server, which is that Patroni's agent. Autopilot removes the cut-off server
  within about 20 s, and Consul deletes the sessions of its node, with the leader key. The old leader is still retrying.
  With Patroni's default timers that is a race; the long retry_timeout here decides it.
reference: docs/reference/findings.md#consul-autopilot
tags: [leader, failover, network, consul, hazard]
hazard: >
  The key goes long before ttl, and the old leader takes writes beside the new one. A client agent for Patroni, or an
  autopilot that removes no server, closes this.
stack:
  topology: consul
  profile: fast
  settings: { ttl: 90, retryTimeout: 40 }
  layout:
    sharedHosts: [[patroni1, dcs1], [patroni2, dcs2], [patroni3, dcs3]]
    nodes:
      patroni1: { agentIsServer: true }
      patroni2: { agentIsServer: true }
      patroni3: { agentIsServer: true }
steps:
  - fault: partition
    target: leader
    wholeHost: true
    hold: until-failover
  # After an earlier heal, HAProxy may send writes to both.
  - { waitForLog: demoting self because DCS is not accessible, target: old-leader, timeout: 90s }
  - wait: 3s
  - heal: all
expect:
  leader: changes
  # Well before ttl.
  writeOutage: '< 45s'
  lostWrites: { sync: 0, async: bounded }
  # The hazard has to show: were there none, this scenario would be wrong.
  staleWrites: '>= 1'
  misroutes: 0
  timeline: '+1'
  rejoin: { means: [restart, rewind], within: 120s }
