name: untag
title: Without its tags, a replica becomes the synchronous standby, and then the leader
stack: { nodes: 2, dcsNodes: 1, firstLeader: patroni1, settings: { synchronousMode: true } }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - { configure: { tags: { nosync: true } }, target: patroni2, keep: true, hold: 5s }
  - { exec: patronictl switchover "$CHAOS_SCOPE" --force 2>&1 | grep -i 'sync\|candidate' }
  - { configure: { tags: { nosync: null } }, target: patroni2, keep: true, hold: 6s }
  - { exec: patronictl switchover "$CHAOS_SCOPE" --force | grep Successfully, hold: until-recovered }
  - wait: 6s
  - { configure: { tags: { nofailover: true } }, target: patroni1, keep: true, hold: 5s }
  - { fault: kill, target: patroni2 }
  - { waitForLog: I am not allowed to promote, target: patroni1 }
  - { configure: { tags: { nofailover: null } }, target: patroni1, keep: true, hold: until-failover }
  - heal: all
expect: { leader: any, writeOutage: any, lostWrites: 0 }
