# yaml-language-server: $schema=../schema.json
name: major-upgrade
title: PostgreSQL 15 is upgraded to 17 with pg_upgrade
act: >
  Follow Patroni's upgrade guide: stop the replicas, then the leader. Copy patroni.dynamic.json into the new data
  directory before removing the cluster's DCS keys; otherwise Patroni's dynamic configuration is lost.
description: >
  Every node is stopped, pg_upgrade takes over the leader's data, and the replicas are cloned again. The cluster has
  a new system identifier, so its keys in the DCS are removed in between.
reference: Patroni's docs/existing_data.rst
tags: [operations, upgrade]
stack: { topology: haproxy, profile: fast, versions: { postgresql: bookworm }, postgresqlUpgrade: trixie, fresh: true }
steps:
  - fault: major-upgrade
    target: leader
  - wait: until-recovered
expect:
  leader: stays
  writeOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: any
