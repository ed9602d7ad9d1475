# yaml-language-server: $schema=../schema.json
name: stale-primary-leads-again
title: A primary that was frozen during two failovers becomes the leader again
description: >
  The leader freezes, a second node is promoted, and then dies together with the third. When the first one thaws, it
  still runs as a primary on the old timeline. That alone used to be enough to take the free leader key, and the
  writes of the second leader were lost.
reference: patroni#2779, fixed by patroni#2787 (3.1.0)
tags: [track-record]
bug: stale-primary-leads-again
load: { writesPerSecond: 30, readsPerSecond: 10, writers: 3, readers: 2 }
steps:
  - { fault: pause, target: leader, id: stale, hold: until-failover }
  - wait: 3s
  - { fault: kill, silent: false, target: any-replica, id: second }
  - { fault: kill, silent: false, target: leader, id: third, hold: 25s }
  - heal: stale
  - wait: 20s
  - heal: all
expect:
  leader: any
  writeOutage: any
  lostWrites: { async: bounded }
  staleWrites: '< 20'
