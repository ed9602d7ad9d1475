# yaml-language-server: $schema=../schema.json
name: reference-etcd-leader-loss
title: The etcd leader dies, two nodes
act: >
  Nothing at once. Bring the etcd member back soon, since etcd loses its quorum if another member fails.
description: >
  One of three etcd members dies, the etcd leader. The two others elect a new one. There are errors in Patroni's log,
  and the cluster goes on.
reference: patroni#3407
tags: [dcs, reference]
stack: { topology: reference, profile: reference }
steps:
  - fault: kill
    target: dcs-leader
    hold: 30s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
