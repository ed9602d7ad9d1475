# yaml-language-server: $schema=../schema.json
name: leader-etcd-and-replication-cut
title: The leader loses its replicas, then etcd
act: >
  If the old leader's last writes matter, {do:save-lost-writes} before you repair the network. Otherwise pg_rewind
  discards those writes.
description: >
  The replicas lose the leader's port 5432, and 3 s later the leader is cut off from etcd. It demotes itself while
  it is ahead of both replicas, and its REST API answers them. A replica is promoted nevertheless, and what only the
  old leader had is lost: its PostgreSQL cannot finish its shutdown, so it does not report its WAL position.
reference: patroni#2070, patroni#1054
hazard: >
  What the leader acknowledged after it had lost its replicas is lost, however reachable it is. synchronous_mode
  closes this: the writes then wait for a standby. Do not shorten wal_sender_timeout for this: the old leader then
  finishes its shutdown and counts as ahead, and writes stay down until its network is back (Patroni #2070).
tags: [leader, network, dcs, failover, hazard]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: partition
    target: all-replicas
    from: leader
    ports: [5432]
    action: reset
    id: stream
    hold: 3s
  - fault: partition
    target: leader
    from: all-dcs
    id: dcs
    hold: 45s
  - heal: all
expect:
  leader: changes
  # Did the old leader disqualify the others, there would be no leader for 45 s (docs/reference/findings.md#stopping-leader).
  writeOutage: predicted
  # The hazard has to show: 3 s of writes at least.
  lostWrites: { sync: 0, async: '>= 300' }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 75s }
