# yaml-language-server: $schema=../schema.json
name: leader-and-commit-standby-kill
title: The leader and a standby die together
act: >
  Look at `patronictl list`. If there is no leader, bring one of the dead nodes back: only they have every acknowledged
  write.
description: >
  The leader is killed, and a standby that commits wait for right after it. With asynchronous replication the third
  node is promoted, without the writes that it has not got. With one synchronous standby, or a quorum of one, the
  third node may lack acknowledged writes and must not be promoted; with two it has them all. Observed for 40 s,
  twice the ttl. It runs in every replication mode (`--replication`); docs/reference/results.md#replication-modes compares them. If the
  killed standby had more WAL than the third node, the run can fail by the known bug killed-replica-ahead.
reference: Patroni's docs/replication_modes.rst
tags: [leader, replica, replication-modes]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
    target: leader
  - fault: kill
    target: commit-standby
    hold: 40s
  - heal: all
expect:
  leader: any
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
