# yaml-language-server: $schema=../schema.json
name: consul-server-leader-kill
title: Consul's leader dies
act: >
  Nothing at once. Bring the dead Consul server back soon, because Consul loses its quorum if another fails; if the
  PostgreSQL leader was demoted, check your timers (docs/reference/timings.md#recommended-timers).
description: >
  The leader of Consul's three servers is killed; the two others elect a new one, which restarts the timers of all
  sessions. PostgreSQL has to go on under the same leader without a failed write. The agent beside Patroni may send
  its requests to the dead server for 7 s, so a retry_timeout of 9 s can be too short
  (docs/reference/findings.md#dead-consul-server); here it is 12 s.
reference: patroni#3407
tags: [dcs, consul]
stack: { topology: consul, profile: fast, settings: { ttl: 30, retryTimeout: 12 } }
steps:
  - fault: kill
    target: dcs-leader
    hold: 15s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
