# yaml-language-server: $schema=../schema.json
name: slow-network
title: A slow network under synchronous replication
act: >
  Repair the slow link; Patroni does not fail over. If commits wait for a standby behind that link, {do:tag-nosync}.
description: >
  The leader's connections take 40 to 60 ms in each direction; then the link of the replica that commits do not wait
  for carries 8 kB a second. Commits wait for the network, and no replica may take over.
reference: Patroni's docs/replication_modes.rst, docs/reference/findings.md#slow-standby
tags: [leader, network, sync]
stack: { topology: haproxy, profile: fast, settings: { synchronousMode: true } }
steps:
  # Open connections are reset, so that Patroni names a synchronous standby anew: a replica that streams when it looks.
  # It has to be named before the other one's link gets slow (docs/reference/findings.md#slow-standby).
  - fault: latency
    target: leader
    delay: 40ms
    jitter: 20ms
    hold: 8s
  - fault: bandwidth
    target: async-standby
    rate: 8kB/s
    hold: 15s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
