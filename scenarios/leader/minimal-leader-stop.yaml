# yaml-language-server: $schema=../schema.json
name: minimal-leader-stop
title: The leader of two nodes without a proxy is shut down
act: >
  Nothing: the replica takes over and clients find it. Start the old leader after its maintenance: until it streams
  (`patronictl list`), only one node has the current data.
description: >
  The smallest cluster: one etcd, two nodes, no proxy. Clients have the list of both nodes and ask for a session
  that takes writes (libpq, `target_session_attrs=read-write`). The leader's container is stopped gracefully;
  Patroni releases the leader key, the only replica is promoted on the next timeline, and a client finds it with its
  next attempt. The old leader comes back as a replica and never as a second leader.
reference: patroni/ha.py, patroni#2067
tags: [leader, failover, minimal]
stack: { topology: minimal, profile: fast }
steps:
  - fault: stop
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: restart, within: 60s }
