# yaml-language-server: $schema=../schema.json
name: routes-leader-kill
title: The leader dies, with clients both on HAProxy and on a host list
act: >
  Nothing while it fails over. Clients with a list of all nodes and `target_session_attrs=read-write` are back first,
  because they wait for no health check.
description: >
  As leader-kill, but clients reach the leader on two routes at the same time: through HAProxy, and with the list of
  all nodes as libpq has it. All of them see the same failover on the same clock, so their outages can be compared
  within one run, without the spread between two runs.
reference: Patroni's docs/replication_modes.rst
tags: [leader, failover, routes]
stack: { topology: haproxy, profile: fast, routes: [haproxy, libpq] }
steps:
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
  rejoin: { means: any, within: 60s }
