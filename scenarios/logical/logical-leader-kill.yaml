# yaml-language-server: $schema=../schema.json
name: logical-leader-kill
title: The leader dies, and a logical subscriber follows the new leader
act: >
  Nothing while it fails over. After the failover, check that `received_lsn` advances in the subscriber's
  `pg_stat_subscription`, and compare its newest rows with the new leader's.
description: >
  As leader-kill, with a logical subscriber that follows the leader through HAProxy. Its slot is permanent: Patroni
  copies it to the replicas and advances it there about every loop_wait. The slot of the new leader is a little
  behind, and the subscriber tells the new leader where to resume. So no row is missed, and none arrives twice.
  HAProxy gives up a connection to a dead server before it can mark that server down, so that even one without our
  workaround seldom holds the subscriber in such a connection (docs/reference/findings.md#hanging-subscriber).
reference: Patroni's features/permanent_slots.feature
tags: [leader, failover, logical, acceptance]
acceptance:
  needs: [replica, logical-slot]
  decides: [rto, integrity]
  order: 170
  hits: the leader's host
  onlyOnCopy: It adds a subscriber to the cluster.
stack:
  topology: logical
  profile: fast
  settings: { haproxyTimeoutConnect: 500ms, haproxyRetries: 0 }
steps:
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
after: 8s
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 60s }
