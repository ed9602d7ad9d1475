# yaml-language-server: $schema=../schema.json
name: blue-green-upgrade
title: PostgreSQL 15 is replaced by 17 with logical replication
act: >
  Before upgrading, give every table a primary key, and alter no table until clients use the new cluster. You cannot
  roll back afterwards: the old cluster lacks the newer writes.
description: >
  A replica leaves the cluster and becomes a new one, which subscribes to all tables. When it has caught up, the
  clients of the old leader are shut out, the last rows and the sequences follow, and the new cluster takes the old
  one's place. The other nodes are cloned from it. Two complete clusters side by side would spare the start of
  Patroni in the outage.
reference: Patroni's docs/existing_data.rst, PostgreSQL's documentation on upgrading by logical replication
tags: [operations, upgrade]
stack:
  topology: haproxy
  profile: fast
  versions: { postgresql: bookworm }
  postgresqlUpgrade: trixie
  postgresql: { wal_level: logical }
  fresh: true
steps:
  - fault: blue-green-upgrade
    target: leader
  - wait: until-recovered
expect:
  leader: changes
  writeOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: any
