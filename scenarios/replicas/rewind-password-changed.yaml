# yaml-language-server: $schema=../schema.json
name: rewind-password-changed
title: The rewind user's password was changed
act: >
  Make sure that `authentication.rewind` in every patroni.yml matches the rewind user's password in PostgreSQL. The old
  leader then rewinds by itself.
description: >
  The password changes in PostgreSQL and not in patroni.yml. Nothing uses it until the leader dies and returns. That
  node stays out until the scenario puts the password back.
reference: patroni#2581
hazard: >
  A wrong rewind password shows only after a failover, when the old leader cannot rejoin. Test that login after each
  rotation.
tags: [incident, hazard, leader, failover]
needsRewindUser: true
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - id: password
    sql: ALTER ROLE rewinder PASSWORD 'rotated'
    undo: |
      \set old `printenv CHAOS_REWIND_PASSWORD`
      ALTER ROLE rewinder PASSWORD :'old'
    hold: 1s
  - { id: death, fault: kill, target: leader, hold: until-failover }
  - heal: death
  - { waitForLog: password authentication failed for user "rewinder", target: old-leader }
  - wait: 15s
  - heal: password
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  rejoin: { means: rewind, notBefore: 15s, within: 90s }
