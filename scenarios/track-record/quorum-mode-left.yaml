# yaml-language-server: $schema=../schema.json
name: quorum-mode-left
title: After a change from quorum commit to synchronous mode, a standby without all commits is promoted
description: >
  Commits wait for either of two standbys, and one of those is cut off. The leader and the other standby die, and
  synchronous_mode is changed from quorum to on, which no leader is left to carry out. The remaining standby used to
  take itself for a synchronous one, and was promoted without the last acknowledged writes. Since the fix it waits for
  one of the dead nodes.
reference: fixed in Patroni 4.1.6
tags: [track-record]
bug: { numbers: [], presentIn: 4.1.5, absentIn: 4.1.6, fails: [lost-writes] }
stack: { patroni: { synchronous_mode: quorum } }
load: { writesPerSecond: 20, readsPerSecond: 10, writers: 4, readers: 2 }
steps:
  - lead: patroni1
  - { fault: partition, target: patroni3, from: leader, ports: [5432], hold: 2s }
  - { fault: kill, silent: false, target: [patroni1, patroni2] }
  - { exec: patronictl edit-config --force --set synchronous_mode=on, target: patroni3, hold: 30s }
  - heal: all
expect:
  leader: any
  writeOutage: any
  lostWrites: 0
