name: twin-timeline
title: A replica with another history of the leader's timeline is reinitialized
stack: { nodes: 2, dcsNodes: 1, firstLeader: patroni1, patroni: { check_timeline: false } }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - { sql: CREATE TABLE orders (id int), hold: 1s }
  - { id: first, fault: kill, target: patroni1, hold: until-failover }
  - { sql: 'INSERT INTO orders SELECT generate_series(1, 5)', hold: 2s }
  - { id: second, fault: kill, target: patroni2 }
  - heal: first
  - { waitForLog: selected new timeline ID, target: patroni1 }
  - wait: 10s
  - heal: second
  - wait: until-recovered
  - { sql: SELECT count(*) FROM orders, target: patroni2, expect: { output: '5' } }
  - { exec: patronictl reinit "$CHAOS_SCOPE" patroni2 --force --wait, hold: until-recovered }
  - { sql: SELECT count(*) FROM orders, target: patroni2, expect: { output: '0' } }
expect: { leader: any, writeOutage: any, lostWrites: '>= 1' }
