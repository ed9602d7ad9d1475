# yaml-language-server: $schema=../schema.json
name: standby-leader-switchover
title: Switchover within a standby cluster
act: >
  Nothing: the timeline stays, since no node is promoted. If Patroni answers the switchover request with HTTP 503, look
  for the reason in the standby leader's log.
description: >
  The standby leader switches over to its replica, which then streams from the first site. Writes must not notice.
  The report behind this scenario got "503, Switchover failed".
  It succeeds on Patroni 4.0.7 and 3.0.2. An idle cluster on Kubernetes, as in that report, is not covered.
reference: patroni#2700
tags: [site, operation, incident]
stack: { topology: standby-cluster, profile: fast }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: operation, operation: switchover, target: standby-leader, hold: until-recovered }
expect:
  leader: stays
  writeOutage: none
  timeline: same
