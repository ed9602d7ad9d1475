# yaml-language-server: $schema=../schema.json
name: rewind-impossible
title: The old leader cannot be rewound
act: >
  If the old leader's last writes matter, {do:save-lost-writes}. If its log shows that pg_rewind has
  failed, {do:reinit}.
description: >
  The leader dies with writes that no replica has, and comes back without a working pg_rewind. Patroni keeps its
  data directory (remove_data_directory_on_diverged_timelines is off): the node stays out, observed for 20 s, and
  does not come back when pg_rewind does (docs/reference/findings.md#failed-rewind). Then it is reinitialized.
reference: Patroni's docs/yaml_configuration.rst
tags: [leader, failover, hazard]
hazard: >
  A node that cannot be rewound stays out, with one replica less, until it is reinitialised.
  remove_data_directory_on_rewind_failure and remove_data_directory_on_diverged_timelines let Patroni make it anew
  instead, at the price of its old data.
stack: { topology: haproxy, profile: fast, settings: { maximumLagOnFailover: 100MB } }
steps:
  - fault: missing-program
    target: leader
    program: pg_rewind
  - fault: partition
    target: all-replicas
    from: leader
    id: cut
    hold: 1s
  - fault: kill
    target: leader
    id: death
    hold: until-failover
  - heal: cut
  - heal: death
  - wait: 20s
  - heal: all
  - fault: operation
    target: old-leader
    operation: reinit
expect:
  leader: changes
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: basebackup, notBefore: 18s, within: 75s }
