# yaml-language-server: $schema=../schema.json
name: leader-pause
title: The leader's host is frozen
act: >
  Nothing while it fails over. Expect to lose a few writes that the old leader acknowledged just after its host
  resumed; to prevent that, {do:synchronous-mode}.
description: >
  The container of the leader is paused, as a stalled hypervisor does, and resumes after the failover. It must
  notice that it is no longer the leader; what it acknowledges until then is counted as stale
  (docs/reference/findings.md#thawed-leader).
reference: patroni#2787
hazard: >
  What clients had sent to the leader before it froze it carries out and acknowledges when it goes on, on the old
  timeline: those writes are lost with the rewind. A watchdog closes this where it runs on while the host hangs. That of
  a virtual machine may stand still with it, so such a machine has to be fenced from outside. The emulated one
  (stack.watchdog) stands still too.
tags: [leader, failover, hazard]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: pause
    target: leader
    hold: until-failover
  - wait: 3s
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: '>= 1'
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 75s }
