# yaml-language-server: $schema=../schema.json
name: clients-demoted-leader
title: Pools keep their connections to the demoted leader
act: >
  Restart the applications whose writes fail with SQLSTATE 25006. Then use the recipe for your driver
  (docs/reference/drivers.md#recommended-settings), even behind HAProxy.
description: >
  After a switchover the old leader is back as a replica before HAProxy has marked it down. Pools fill up with read-only
  connections, which pass their health checks. Without `shutdown-sessions`, nothing ends them.
reference: brettwooldridge/HikariCP#1802, patroni#1235
hazard: Writes fail with 25006 on a healthy cluster until the pool retires its connections. The recommended settings close this.
tags: [drivers, operations, failover, hazard, incident, application]
stack:
  settings:
    haproxyOnMarkedDown: ''
    haproxyInter: 5s
    haproxyFastinter: 5s
    haproxyDowninter: 5s
    haproxyFall: 4
    haproxyRwRise: 4
load: { writesPerSecond: 20, readsPerSecond: 10 }
clients:
  - node-postgres
  - { name: psycopg-defaults, driver: psycopg, wait: 20s }
  - psycopg-recommended
  - { name: pgjdbc-defaults, driver: pgjdbc, wait: 20s }
  - pgjdbc-recommended
steps:
  - { fault: operation, target: leader, operation: switchover, hold: until-failover }
expect:
  leader: changes
  writeOutage: any
  misroutes: '>= 0'
  readsOnPrimary: '>= 0'
  clients:
    psycopg-defaults: { recovers: false }
    pgjdbc-defaults: { recovers: false }
    node-postgres-recommended: { excess: '< 10s' }
    psycopg-recommended: { excess: '< 10s' }
    pgjdbc-recommended: { excess: '< 10s' }
