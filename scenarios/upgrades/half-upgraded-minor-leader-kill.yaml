# yaml-language-server: $schema=../schema.json
name: half-upgraded-minor-leader-kill
title: The leader dies in the middle of a minor upgrade of PostgreSQL
act: >
  Nothing during the outage: a replica takes over, upgraded or not. After the failover, go on with the upgrade.
description: >
  Both replicas already run the newer image when the leader's host dies. Until then they follow an older PostgreSQL.
  Afterwards the old leader has to rewind from a newer one, and to follow it.
reference: PostgreSQL's documentation on upgrading a cluster
tags: [operations, upgrade, leader, failover]
stack: { topology: haproxy, profile: fast, versions: { postgresql: bookworm }, minorUpgrade: true, fresh: true }
steps:
  - fault: minor-upgrade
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
