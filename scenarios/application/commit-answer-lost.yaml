# yaml-language-server: $schema=../schema.json
name: commit-answer-lost
title: A commit succeeds, and its answer is lost
act: >
  Nothing for the cluster: it is healthy. Give each write a unique key; otherwise a client that retries after the lost
  answer applies the write twice.
description: >
  Sessions of the leader end between a commit and its answer, as when a proxy or the network fails at that moment. The
  client cannot tell whether its write was made. The final read finds it.
reference: https://www.postgresql.org/docs/current/warm-standby.html#SYNCHRONOUS-REPLICATION
tags: [leader, postgresql]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: commit-answer-lost
    target: leader
    hold: 2s
expect:
  leader: stays
  writeOutage: '< 10s'
  failedWrites: '>= 1'
  readOutage: none
  lostWrites: 0
  staleWrites: 0
  timeline: same
