# yaml-language-server: $schema=../schema.json
name: file-descriptors-used-up
title: PostgreSQL runs out of file descriptors
act: >
  Look for "Too many open files" in PostgreSQL's log. Compare the postmaster's limit in /proc/PID/limits with the files
  that it has open.
description: >
  For 25 s, the leader's postmaster may open no further file, so it cannot accept a connection. Sessions that are open
  keep their own limit and go on, and so do Patroni's. No replica should take over, and new sessions have to work again
  once the limit is back. Writes stop only when the load has renewed its last session, so the outage has no limit here.
reference: Patroni's README, Testing Your HA Solution
tags: [leader, postgresql, resources]
steps:
  # Only the soft limit is lowered: raising a hard limit again needs a capability that the container lacks.
  - exec: |
      pid=$(head -n 1 "$PGDATA/postmaster.pid")
      prlimit --pid "$pid" --nofile --output SOFT --noheadings --raw > /var/tmp/nofile
      prlimit --pid "$pid" --nofile=0:
    undo: prlimit --pid "$(head -n 1 "$PGDATA/postmaster.pid")" --nofile="$(cat /var/tmp/nofile):"
    user: postgres
    hold: 22s # longer than ttl
  - { exec: pg_isready --timeout 3, user: postgres, expect: { exitCode: 2 } }
  - { waitForLog: Too many open files, target: leader }
  - heal: all
  - { exec: pg_isready --timeout 10, user: postgres }
expect:
  leader: stays
  writeOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
