# yaml-language-server: $schema=../schema.json
name: cascade
title: A replica dies while another replica streams from it
act: >
  Nothing at once: the other replica turns to the leader when the dead node's member key expires. Restart the dead
  replica, and check that both replicas stream (`patronictl list`).
description: >
  patroni3 has the tag replicatefrom, and streams from patroni2, which is killed. patroni3 gets no WAL until the member
  key of patroni2 expires, and then follows the leader. Writers must not notice.
reference: Patroni's features/cascading_replication.feature
tags: [replica]
stack:
  topology: haproxy
  profile: fast
  firstLeader: patroni1
  tags: { patroni3: { replicatefrom: patroni2 } }
steps:
  - wait: 5s
  - { sql: SELECT application_name FROM pg_stat_replication, target: patroni2, expect: { output: patroni3 } }
  - fault: kill
    target: patroni2
    hold: 40s
  # The dead node's sender stays until wal_sender_timeout.
  - sql: SELECT application_name FROM pg_stat_replication WHERE application_name <> 'patroni2'
    target: leader
    expect: { output: patroni3 }
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  rejoin: { means: [restart], within: 60s }
