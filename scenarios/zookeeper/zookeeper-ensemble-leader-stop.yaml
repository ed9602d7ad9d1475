# yaml-language-server: $schema=../schema.json
name: zookeeper-ensemble-leader-stop
title: ZooKeeper's leader is shut down
act: >
  Nothing at once. Start the ZooKeeper server again soon, because ZooKeeper loses its quorum if another fails; if the
  PostgreSQL leader was demoted, check your timers (docs/reference/timings.md#recommended-timers).
description: >
  The leader of ZooKeeper is shut down; the two others elect a new one, and close all connections meanwhile.
  Sessions survive it, with their timers restarted. PostgreSQL has to go on under the same leader without a failed
  write. retry_timeout is 9 s, as in etcd-leader-loss.
reference: patroni#3407
tags: [dcs, zookeeper]
stack: { topology: zookeeper, profile: fast, replication: sync, settings: { retryTimeout: 9 } }
steps:
  - fault: stop
    target: dcs-leader
    hold: 15s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
