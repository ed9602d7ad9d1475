# yaml-language-server: $schema=../schema.json
name: clients-silent-cut
title: Pools with a host list hang when the leader loses its network
act: >
  Restart the applications that hang. Then use the recipe for your driver
  (docs/reference/drivers.md#recommended-settings): a connect timeout alone is not enough.
description: >
  The leader drops all packets for 45 s. No proxy ends the sessions, and the kernel retransmits their last packets
  for about 15 minutes. A full pool opens no new connection, so it never tries the other hosts.
reference: brianc/node-postgres#2973, psycopg/psycopg2#985
hazard: node-postgres and psycopg at their defaults hang until the old leader answers again. The recommended settings close this.
tags: [drivers, leader, network, failover, hazard, incident]
load: { writesPerSecond: 20, readsPerSecond: 10 }
# The load stays on HAProxy: a partition spares the ports by which the harness reaches the nodes.
clients:
  - { name: node-postgres-defaults, driver: node-postgres, route: libpq }
  - { name: node-postgres-recommended, driver: node-postgres, route: libpq, recommended: true }
  - { name: psycopg-defaults, driver: psycopg, route: libpq }
  - { name: psycopg-recommended, driver: psycopg, route: libpq, recommended: true }
  - { name: pgjdbc-defaults, driver: pgjdbc, route: libpq }
  - { name: pgjdbc-recommended, driver: pgjdbc, route: libpq, recommended: true }
steps:
  - { fault: partition, target: leader, hold: 45s }
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  clients:
    node-postgres-defaults: { outage: '> 44s' }
    psycopg-defaults: { outage: '> 44s' }
    node-postgres-recommended: { excess: '< 10s' }
    psycopg-recommended: { excess: '< 10s' }
    pgjdbc-recommended: { excess: '< 10s' }
