# yaml-language-server: $schema=../schema.json
name: replica-promoted
title: A replica is promoted by mistake
act: >
  Patroni demotes the promoted replica, and rewinds it if use_pg_rewind is on. If it stays on its own timeline
  (`patronictl list`), {do:reinit}.
description: >
  An administrator runs pg_ctl promote on a replica. Patroni finds a primary without the leader key, and has to demote
  and rewind it. The leader goes on, and the route must send no write to that replica.
reference: Pigsty's HA drills, case 8B
hazard: >
  Until Patroni's next HA cycle, the replica takes writes from clients that connect to it directly. These writes never
  reach the leader. With PostgreSQL 14, pg_rewind can find nothing to rewind, and the replica then needs a reinit.
tags: [replica, hazard, acceptance]
acceptance:
  needs: [replica]
  order: 155
  hits: a replica
  onlyOnCopy: It makes a second primary, whose writes are lost.
steps:
  - { exec: pg_ctl promote --no-wait, user: postgres, target: any-replica, hold: 5s }
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  timeline: same
  # The direct probes of the promoted node count only if Patroni demotes it late.
  staleWrites: 0
  routedStaleWrites: 0
