# yaml-language-server: $schema=../schema.json
name: rest-api-blocked
title: The leader's REST API is blocked
act: >
  Unblock the leader's port 8008, which the proxy's health check needs; the leader is healthy and keeps its key. Until
  then, connect applications directly to PostgreSQL on the leader.
description: >
  A firewall rule blocks port 8008 of the leader and nothing else. Patroni keeps the key, so no replica takes over,
  yet HAProxy finds no leader: a full write outage on a healthy database.
reference: patroni#2263
tags: [leader, network, hazard]
hazard: >
  The health checks share a port with the REST API that nothing else watches: alert when HAProxy has no server
  for writes while a leader key exists.
stack: { topology: haproxy, profile: fast }
steps:
  - fault: partition
    target: leader
    ports: [8008]
    hold: 30s
  - heal: all
expect:
  leader: stays
  writeOutage: '> 25s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
