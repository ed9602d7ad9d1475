# yaml-language-server: $schema=../schema.json
name: etcd-follower-loss
title: An etcd follower dies
act: >
  Nothing at once. Bring the dead etcd member back soon, because etcd loses its quorum if another member fails; then
  check `etcdctl endpoint health --cluster`.
description: >
  One etcd follower is killed. Neither the cluster nor its clients may notice.
reference: etcd needs only a majority
tags: [dcs]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
    target: dcs-follower
    hold: 10s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
