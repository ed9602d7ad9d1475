# yaml-language-server: $schema=../schema.json
name: etcd-leader-pause
title: The etcd leader is frozen
act: >
  Bring the frozen member back soon: etcd loses its quorum if another member fails. If the PostgreSQL leader was
  demoted, retry_timeout is probably below 9 s (docs/reference/timings.md#recommended-timers).
description: >
  As etcd-leader-loss, but the member keeps its connections and answers nothing: Patroni has to time out before it asks
  another one. The freeze is longer than ttl, so a leader that went on waiting for that member would lose its key.
reference: patroni#3407
tags: [dcs]
stack: { topology: haproxy, profile: fast, settings: { retryTimeout: 9 } }
steps:
  - fault: pause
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
