# yaml-language-server: $schema=../schema.json
name: rolling-minor-upgrade
title: Every container is replaced by one of a newer image, PostgreSQL 15 with its security updates
act: >
  Replace the replicas first, then switch over, then replace the old leader. Between the steps wait until all replicas
  stream (`patronictl list`).
description: >
  The replicas are replaced on the same volumes, a planned switchover makes one of them the leader, and then the old
  leader is replaced. The newer image has what Debian's security archive has for the same major version. Where that is
  no newer minor version, the procedure is what is measured. The report names both versions.
reference: PostgreSQL's documentation on upgrading a cluster, Patroni's docs/releases.rst
tags: [operations, upgrade]
stack: { topology: haproxy, profile: fast, versions: { postgresql: bookworm }, minorUpgrade: true, fresh: true }
steps:
  - fault: minor-upgrade
    target: all-replicas
  - wait: until-recovered
  - fault: operation
    target: leader
    operation: switchover
    hold: until-failover
  - wait: until-recovered
  - fault: minor-upgrade
    target: old-leader
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
