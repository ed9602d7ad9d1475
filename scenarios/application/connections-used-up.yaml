# yaml-language-server: $schema=../schema.json
name: connections-used-up
title: The application uses up max_connections
act: >
  Do not fail over: the application would use up the new leader's connections too. Shrink the pools, and
  {do:connection-limit}.
description: >
  A surge takes every unreserved connection slot of the leader. Patroni has its own sessions and sees nothing wrong,
  but the rewind user is locked out with the application. A second surge meets a limit on the application's role.
  Open sessions go on writing, but each one that the load renews can lose its slot to the surge. Writes stop only when
  the last is lost, so the outage is a matter of chance: from none to most of the surge.
reference: patroni#956
hazard: >
  A leader that refuses new sessions stays healthy for Patroni and HAProxy. A CONNECTION LIMIT below max_connections
  keeps slots for the other roles. A login holds a slot until it is refused, so a burst of retries can still take them.
tags: [incident, hazard, leader]
stack:
  postgresql: { max_connections: 60 }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - surge: { sessions: 55, queriesPerSecond: 10 }
    hold: 22s # longer than ttl
  - waitForLog: { matches: remaining connection slots|too many clients }
    target: leader
  # Several logins, since the load frees a slot whenever it renews a session.
  - exec: &logins |
      for login in 1 2 3 4 5 6 7 8; do
        PGPASSWORD=$CHAOS_REWIND_PASSWORD psql -U rewinder -c '' postgres; sleep 0.2
      done
    expect: { exitCode: 2, matches: remaining connection slots|too many clients }
  - heal: all
  - sql: ALTER ROLE app CONNECTION LIMIT 20
  - surge: { sessions: 55, queriesPerSecond: 10 }
  - { waitForLog: too many connections for role "app", target: leader }
  - exec: *logins
expect:
  leader: stays
  writeOutage: any
  timeline: same
