# yaml-language-server: $schema=../schema.json
name: half-upgraded-leader-kill
title: The leader dies in the middle of an upgrade
act: >
  Nothing during the outage: an upgraded replica takes over. After the failover, continue upgrading; Patroni older than
  3.1 must be upgraded to 3.1 before you go to 4.
description: >
  The replicas have the new Patroni, and the leader still has the old one, when the leader's host dies.
reference: Patroni's docs/releases.rst (4.0.0)
tags: [operations, upgrade, leader, failover]
stack: { topology: haproxy, profile: fast, suite: bookworm, patroniUpgrade: trixie, fresh: true }
steps:
  - fault: patroni-upgrade
    target: all-replicas
  - wait: until-recovered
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
