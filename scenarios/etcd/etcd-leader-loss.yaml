# yaml-language-server: $schema=../schema.json
name: etcd-leader-loss
title: The etcd leader dies
act: >
  Bring the etcd member back soon: etcd loses its quorum if another member fails. If the PostgreSQL leader was
  demoted, retry_timeout is probably below 9 s (docs/reference/timings.md#recommended-timers).
description: >
  The leader of etcd is killed; the two others elect a new one. PostgreSQL has to go on under the same leader without a
  failed write. retry_timeout is 9 s here: the 3 s of the fast profile can be shorter than etcd's election, and then the
  leader demotes itself for a moment (docs/reference/findings.md#short-retry_timeout).
reference: patroni#3407
tags: [dcs, acceptance]
acceptance:
  needs: [dcs-members]
  decides: [rto]
  order: 20
  hits: the DCS's leader
stack: { topology: haproxy, profile: fast, settings: { retryTimeout: 9 } }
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
