name: check-timeline
title: With check_timeline, an old leader that starts first is not promoted
stack: { nodes: 2, dcsNodes: 1, patroni: { check_timeline: false } }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - { exec: patronictl edit-config --force --set check_timeline=true, hold: 3s }
  - { id: first, fault: kill, target: leader, hold: until-failover }
  - wait: 5s
  - { id: second, fault: kill, target: leader }
  - heal: first
  - { waitForLog: is behind last known cluster timeline, target: { step: first } }
  - heal: second
expect: { leader: any, writeOutage: any, lostWrites: { async: bounded } }
