# yaml-language-server: $schema=../schema.json
name: etcd-certificates-expire
title: etcd's certificates expire, and etcd restarts later
act: >
  Renew etcd's certificates; etcd loads them without a restart. Until then, restart neither etcd nor Patroni, because
  only the connections that are already open still work.
description: >
  The certificates that etcd presents to clients expire. For longer than ttl nothing happens, since Patroni keeps
  its connections. After a rolling restart of etcd no Patroni can connect, and no node takes writes until the
  renewal.
reference: GitLab's blog, "The Consul outage that never happened" (2019), there with Consul
tags: [dcs, tls, read-only, hazard, incident]
hazard: >
  An expired certificate of the DCS shows only at the next connection, on all nodes at once. Monitor its end date;
  failsafe_mode keeps the leader writable.
stack: { topology: haproxy, profile: fast }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - fault: certificate-expiry
    target: all-dcs
    hold: 22s
  - { fault: restart, target: etcd1, grace: 1s, hold: 2s }
  - { fault: restart, target: etcd2, grace: 1s, hold: 2s }
  - { fault: restart, target: etcd3, grace: 1s, hold: 20s }
  - heal: all
expect:
  leader: any
  writeOutage: '> 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
