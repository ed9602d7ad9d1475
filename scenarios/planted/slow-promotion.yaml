# yaml-language-server: $schema=../schema.json
name: slow-promotion
title: 'Planted bug: a script holds up the promotion'
description: >
  The steps and expectations of leader-stop, on a cluster whose pre_promote script takes 15 s. The new leader has its
  key at once, but stays read-only until the script ends. The run has to fail on the outage of writes.
reference: a planted bug
tags: [planted]
stack:
  topology: haproxy
  profile: fast
  fresh: true
  patroni: { postgresql: { pre_promote: sleep 15 } }
steps:
  - fault: stop
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  readOutage: '< 3s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: replicas
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
