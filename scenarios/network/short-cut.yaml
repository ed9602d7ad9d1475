# yaml-language-server: $schema=../schema.json
name: short-cut
title: The leader loses its network for 3 s
act: >
  Nothing: clients wait, and go on. If the leader was demoted, retry_timeout is probably below 9 s
  (docs/reference/timings.md#recommended-timers).
description: >
  The leader is cut off from everything for 3 s, as when a switch restarts. The leader has to stay. TCP doubles its wait
  after each lost packet, so clients notice the end of the cut late.
reference: retry_timeout in Patroni's docs/dynamic_configuration.rst
tags: [leader, network, acceptance]
acceptance:
  order: 60
  hits: the leader's network, 3 s
stack: { topology: haproxy, profile: fast, settings: { retryTimeout: 9 } }
steps:
  - { fault: partition, target: leader, hold: 3s }
  - heal: all
  - wait: 5s
expect:
  leader: stays
  writeOutage: '< 10s'
  timeline: same
