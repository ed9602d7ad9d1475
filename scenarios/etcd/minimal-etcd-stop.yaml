# yaml-language-server: $schema=../schema.json
name: minimal-etcd-stop
title: The only etcd is shut down
act: >
  Start etcd again with its existing data. Leave PostgreSQL alone: both nodes are read-only until etcd is back, and then
  Patroni promotes one by itself.
description: >
  The smallest cluster has one etcd, so any restart of it is a loss of the DCS. The leader cannot renew its key and
  has to demote itself when its requests have failed for retry_timeout: no node takes writes, reads go on. etcd
  comes back with its data, and the same node becomes the primary again without losing writes. Three members would
  survive the loss of one. Observed for 30 s.
reference: Patroni's docs/faq.rst
tags: [dcs, read-only, minimal]
stack: { topology: minimal, profile: fast }
steps:
  - fault: stop
    target: all-dcs
    hold: 30s
  - heal: all
expect:
  leader: stays
  # Held for 30 s, of which the leader may go on for its ttl, 20 s.
  writeOutage: '> 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: everywhere
