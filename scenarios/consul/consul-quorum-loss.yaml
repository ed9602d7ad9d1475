# yaml-language-server: $schema=../schema.json
name: consul-quorum-loss
title: Consul loses its quorum
act: >
  Restart one of the failed Consul servers with its existing data. Leave PostgreSQL alone: it is read-only until Consul
  has a quorum, and then Patroni promotes a node by itself.
description: >
  Two of three Consul servers are killed. The third answers no consistent read, so the leader has to demote itself:
  no node takes writes, reads go on, and when Consul is back a node has to become the primary again without losing
  writes. Observed for 30 s.
reference: Patroni's docs/faq.rst, patroni#2167
tags: [dcs, read-only, consul]
stack: { topology: consul, profile: fast }
steps:
  - fault: kill
    target: dcs-majority
    hold: 30s
  - heal: all
expect:
  leader: any
  # Held for 30 s, of which the leader may go on for its ttl, 20 s.
  writeOutage: '> 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: everywhere
