# yaml-language-server: $schema=../schema.json
name: leader-short-cuts
title: The leader loses its network, for longer and longer
act: >
  The run's report shows the longest network cut that the leader survived without being demoted. If your network's
  outages last longer, check your timers (docs/reference/timings.md#recommended-timers).
description: >
  Short timers shorten a failover, and make a needless one more likely. This scenario measures that price. It cuts the
  leader off just before an HA cycle, heals the cut, and repeats it for longer until Patroni demotes the leader. The
  report has the longest cut that caused no demotion.
reference: Patroni's docs/dynamic_configuration.rst (retry_timeout), patroni#759
tags: [leader, network]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: partition
    target: leader
    repeat: until-demotion
expect:
  leader: any
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
