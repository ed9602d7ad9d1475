# yaml-language-server: $schema=../schema.json
name: cpu-starvation
title: The leader gets next to no CPU
act: >
  Patroni often does not fail over by itself, so alert when the proxy's health check flaps. Give the leader more CPU;
  if you cannot, {do:power-off-leader}.
description: >
  The leader's container may use 3 % of one core for 40 s, longer than the ttl: a noisy neighbour on an overbooked
  host. As a rule it goes on renewing its leader key, so no replica takes over. Now and then it is too slow for
  HAProxy's checks and is marked down for some seconds; in between it serves a part of the load, with frequent
  stalls (docs/reference/findings.md#starved-leader). At times it fails to renew the key in time; then another node takes
  over, and the old leader, too slow to demote itself, can still acknowledge a write that reaches it directly
  (docs/reference/findings.md#starved-leader).
reference: docs/reference/findings.md#starved-leader, Patroni's docs/dynamic_configuration.rst
tags: [leader, resources, hazard]
hazard: >
  The leader keeps its key and serves less than half of the load: writes stall again and again for as long as the
  starvation lasts. No setting ends it: ttl and retry_timeout are the least that Patroni honours here. The sure sign
  for an alert is "HAProxy has no server for writes" that comes and goes. If the leader loses the key, only a watchdog
  keeps it from acknowledging stale writes.
stack: { topology: haproxy, profile: fast }
steps:
  - fault: cpu
    target: leader
    # On a fast machine 5 % can be enough to pass every check of HAProxy (docs/reference/findings.md#starved-leader).
    cores: 0.03
    hold: 40s
  - heal: all
expect:
  leader: any
  # The longest piece was 14.1 to 20.1 s. Between DOWN and UP HAProxy needs `rise 2`: a second check, fastinter 1 s
  # after the first.
  writeOutage: '> 1s'
  lostWrites: { sync: 0, async: bounded }
  # Both ways were measured. At most one direct write every 200 ms, for the 40 s.
  staleWrites: '< 200'
  misroutes: 0
