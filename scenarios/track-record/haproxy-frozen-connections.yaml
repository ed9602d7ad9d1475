# yaml-language-server: $schema=../schema.json
name: haproxy-frozen-connections
title: HAProxy never answers a pool that connects during a switchover
description: >
  A client is connecting when HAProxy marks the old leader down and shuts down its sessions. HAProxy ends the server's
  side and forgets the client's. A pool without a connect timeout waits for that answer for ever.
reference: docs/reference/findings.md#frozen-connections; haproxy@6365eb85e (3.2.0)
tags: [track-record]
# The affected releases were found with HAProxy alone: 40 clients connect within 4 s, the check fails halfway, and those
# that still wait 9 s later count as frozen. The fix takes two commits. 3.0.10 got only 51611a5b7, which makes it worse.
bug: haproxy-frozen-connections
# A pool lives on while one of its workers is free. With these retries, the only one waits until the server is down.
stack: { settings: { haproxyWorkaround: false, haproxyRetries: 10 } }
load: { writesPerSecond: 20, readsPerSecond: 10 }
clients:
  - { name: psycopg, driver: psycopg, settings: { num_workers: 1 }, wait: 30s }
steps:
  - { fault: operation, target: leader, operation: switchover, hold: until-failover }
expect:
  leader: changes
  writeOutage: any
  lostWrites: 0
