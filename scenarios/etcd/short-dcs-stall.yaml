# yaml-language-server: $schema=../schema.json
name: short-dcs-stall
title: The DCS stalls for 5 s
act: >
  Nothing: Patroni retries. If the leader was demoted, retry_timeout is probably below 9 s
  (docs/reference/timings.md#recommended-timers).
description: >
  All members of the DCS freeze for 5 s, as during a snapshot of their virtual machines. The leader has to stay.
reference: retry_timeout in Patroni's docs/dynamic_configuration.rst
tags: [dcs, acceptance]
acceptance:
  needs: [dcs]
  order: 10
  hits: the DCS, for 5 s
stack: { topology: haproxy, profile: fast, settings: { retryTimeout: 9 } }
steps:
  - { fault: pause, target: all-dcs, hold: 5s }
  - heal: all
  - wait: 3s
expect:
  leader: stays
  writeOutage: none
  timeline: same
