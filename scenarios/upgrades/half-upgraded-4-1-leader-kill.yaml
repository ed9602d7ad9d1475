# yaml-language-server: $schema=../schema.json
name: half-upgraded-4-1-leader-kill
title: The leader dies in the middle of an upgrade from Patroni 4.0 to 4.1
act: >
  Nothing during the outage: an upgraded replica takes over. After the failover, go on with the upgrade.
description: >
  The replicas have Patroni 4.1, and the leader still has 4.0, when the leader's host dies.
reference: Patroni's docs/releases.rst (4.1.0)
tags: [operations, upgrade, leader, failover]
stack: { topology: haproxy, profile: fast, suite: trixie, patroniUpgrade: forky, fresh: true }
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
