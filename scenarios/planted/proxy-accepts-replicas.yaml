# yaml-language-server: $schema=../schema.json
name: proxy-accepts-replicas
title: 'Planted bug: the read-write port also leads to replicas'
description: >
  HAProxy's check of port 5000 is /health, which every running node answers with 200, instead of /primary. Write
  sessions land on replicas and fail with "cannot execute INSERT in a read-only transaction". The run has to fail on
  the misroutes that it finds: a check that has never been seen to fail proves nothing.
reference: a planted bug
tags: [planted]
stack:
  topology: haproxy
  profile: fast
  settings: { haproxyRwCheck: GET /health }
steps:
  - wait: 10s
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
