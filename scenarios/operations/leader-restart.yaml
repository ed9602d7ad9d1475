# yaml-language-server: $schema=../schema.json
name: leader-restart
title: The leader's host is restarted
act: >
  Nothing: another node is promoted within seconds. Afterwards check that the restarted node streams (`patronictl
  list`).
description: >
  The leader's container is stopped gracefully and started again at once, as after an update of its host.
reference: patroni/ha.py, patroni#2067
tags: [leader, operations]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: restart
    target: leader
    hold: until-failover
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
