# yaml-language-server: $schema=../schema.json
name: switchover-replicas-frozen
title: A switchover is requested while both replicas are frozen
act: >
  Bring the replicas back, then retry the switchover. Patroni has refused the first request, so the leader keeps serving
  clients meanwhile.
description: >
  Both replicas are frozen, and their keys are still in etcd. Patroni asks them, gets no answer, and refuses before it
  stops the leader.
reference: patroni#3522, patroni#3022
tags: [operations, replica, published]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: pause
    target: all-replicas
    hold: 1s
  - fault: operation
    target: leader
    operation: switchover
    answer: refused
    hold: 5s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
