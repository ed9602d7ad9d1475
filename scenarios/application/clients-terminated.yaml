# yaml-language-server: $schema=../schema.json
name: clients-terminated
title: All sessions of the leader are ended
act: >
  Nothing for the cluster: it is healthy. Find out what ended the sessions, and make your applications reconnect with
  back-off.
description: >
  pg_terminate_backend for every client session of the leader at once, as an admin or a failing pooler does. Patroni's
  own session is ended, too; it must not fail over. Clients are back as soon as they reconnect, and reads on the
  replicas go on.
reference: patroni/postgresql/connection.py
tags: [leader, postgresql, application]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: clients-terminated
    target: leader
    hold: 2s
expect:
  leader: stays
  writeOutage: '< 1s'
  readOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
