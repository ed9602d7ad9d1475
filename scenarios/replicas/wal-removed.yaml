# yaml-language-server: $schema=../schema.json
name: wal-removed
title: A replica comes back after its WAL was removed
act: >
  If the replica logs `has already been removed` every 5 s, and replays nothing from an archive, {do:reinit}.
description: >
  Without replication slots the leader removes WAL that a stopped replica still needs. After its start the replica
  logs "started streaming" and fails at once, again and again. Patroni reports it as running, so HAProxy sends it
  reads, which get ever older rows. After 12 s it is reinitialized.
reference: use_slots in Patroni's docs/dynamic_configuration.rst
tags: [replica, hazard]
hazard: >
  The replica serves old rows until it is reinitialised. use_slots or a restore_command keeps the WAL for it. A check
  with a limit (`GET /replica?lag=16MB`) takes it out of the reads.
stack:
  profile: fast
  fresh: true
  patroni: { postgresql: { use_slots: false } }
  # A new segment every 4 s, so that a small load outruns wal_keep_size.
  postgresql:
    wal_keep_size: 16MB
    max_wal_size: 32MB
    min_wal_size: 32MB
    archive_mode: 'on'
    archive_command: /bin/true
    archive_timeout: 4s
steps:
  - { fault: stop, target: any-replica, id: away, hold: 25s }
  - heal: away
  - wait: 12s
  - { fault: operation, target: { step: away }, operation: reinit }
expect:
  leader: stays
  writeOutage: none
  staleReads: '> 20s'
  lostWrites: 0
  timeline: same
  rejoin: { means: basebackup, notBefore: 10s, within: 40s }
