# yaml-language-server: $schema=../schema.json
name: dns-outage
title: The leader's host cannot resolve names, and etcd loses its leader
act: >
  Nothing at once. Do not restart Patroni on a host that cannot resolve names; repair its resolver first.
description: >
  Patroni reaches etcd by name. No name resolves in the leader's container; 10 s later the etcd leader is killed, so
  that Patroni has to turn to another member. It keeps the addresses that it has looked up, so nothing happens.
reference: patroni/dcs/etcd.py (DnsCachingResolver)
tags: [leader, network, dcs]
# As in etcd-leader-loss: 3 s can be shorter than etcd's election (docs/reference/findings.md#short-retry_timeout).
stack: { topology: haproxy, profile: fast, settings: { retryTimeout: 9 } }
steps:
  - fault: dns-outage
    target: leader
    hold: 10s
  - fault: kill
    target: dcs-leader
    hold: 25s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
