# yaml-language-server: $schema=../schema.json
name: logical-subscriber-ahead
title: The leader dies, and its subscriber was ahead of the replicas
act: >
  Compare the subscriber's rows with the new leader's, because replication never repairs a difference. If they differ,
  {do:resubscribe}.
description: >
  The replicas are cut off from the leader for 4 s, then the leader dies. The subscriber was not cut off, and has
  the rows of those 4 s; the cluster loses them, within what asynchronous replication allows. The subscriber then
  asks the new leader to resume from an LSN that the new leader has not reached. What the new leader writes up to
  that position is never sent.
reference: docs/reference/findings.md#subscriber-ahead
tags: [leader, network, failover, logical, hazard]
hazard: >
  With asynchronous replication a logical subscriber can have rows that no replica has. If the leader is lost then, the
  subscriber keeps rows that never were, and silently misses about as many that the new leader takes, also with a
  permanent slot. PostgreSQL 17 has synchronized_standby_slots for this: a subscriber gets no row before the replicas.
  Patroni 4.0 does not manage it, and each node needs another value, since a leader has no slot of its own name.
stack:
  topology: logical
  profile: fast
  settings: { haproxyTimeoutConnect: 500ms, haproxyRetries: 0 }
steps:
  - fault: partition
    target: all-replicas
    from: leader
    hold: 4s
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
after: 8s
expect:
  leader: changes
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  subscriber: { missed: '> 0', ahead: '> 0' }
  rejoin: { means: any, within: 60s }
