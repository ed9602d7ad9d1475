# yaml-language-server: $schema=../schema.json
name: packet-loss
title: The leader loses one packet in ten
act: >
  Repair the link. If you cannot, {do:switchover}.
description: >
  Ten per cent of all packets from and to the leader vanish for 20 s. TCP retransmits them: writes are slower, but
  there is no failover and no write is lost.
reference: docs/reference/findings.md#packet-loss
tags: [leader, network]
# A retry_timeout of 3 s leaves each etcd member one second, and a lost SYN is repeated after one
# (docs/reference/findings.md#short-retry_timeout).
stack: { topology: haproxy, profile: fast, settings: { retryTimeout: 9 } }
steps:
  - fault: packet-loss
    target: leader
    percent: 10
    hold: 20s
  - heal: all
expect:
  leader: stays
  # HAProxy may take the leader for down until two checks in a row get through; for ten checks
  # none of them does in 0.15 % of all cases (docs/reference/findings.md#packet-loss).
  writeOutage: '< 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
