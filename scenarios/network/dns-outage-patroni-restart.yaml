# yaml-language-server: $schema=../schema.json
name: dns-outage-patroni-restart
title: Patroni restarts on the leader while DNS is down
act: >
  Act at once, since the old leader still takes writes: {do:stop-old-primary}. Afterwards repair DNS, and {do:watchdog}.
description: >
  No name resolves in the leader's container, and Patroni is killed there. Its supervisor restarts it, but it has to
  resolve etcd's name again and cannot: it waits. The key expires, a replica is promoted, and PostgreSQL, which runs
  on without Patroni, takes writes until names resolve again.
reference: patroni/dcs/etcd.py (DnsCachingResolver), Patroni's docs/watchdog.rst
tags: [leader, network, process, failover, hazard]
hazard: >
  A restart of Patroni during an outage of DNS orphans a primary that still takes writes. Write addresses, or names
  from /etc/hosts, into etcd3.hosts; a watchdog (watchdog.mode required) resets the node before the key expires.
  Try it with stack.watchdog.
stack: { topology: haproxy, profile: fast }
steps:
  - fault: dns-outage
    target: leader
    hold: 5s
    id: names
  - fault: process
    target: { step: names }
    process: patroni
    signal: kill
    hold: until-failover
  - wait: 5s
  - heal: all
expect:
  leader: changes
  writeOutage: any
  lostWrites: { sync: 0, async: bounded }
  # The hazard has to show: were there none, this scenario would be wrong.
  staleWrites: '>= 1'
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 75s }
