# yaml-language-server: $schema=../schema.json
name: duplicate-node-name
title: A second node starts with the name of an existing node
act: >
  Nothing on the cluster: Patroni refuses the second node. Stop the second node, and give it a unique `name` in its
  patroni.yml.
description: >
  A second container starts with a replica's name and configuration and an empty disk. Patroni must refuse to run it;
  the cluster must not notice.
reference: patroni/__main__.py (ensure_unique_name)
tags: [operations]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: duplicate
    target: any-replica
    hold: 10s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  readOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
