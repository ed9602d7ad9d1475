# yaml-language-server: $schema=../schema.json
name: etcd-certificates-expire-failsafe
title: etcd's certificates expire, failsafe mode on
act: >
  Renew etcd's certificates soon. Until then, do not restart any Patroni: in failsafe mode, the leader stays primary
  only while it reaches the REST API of every other Patroni.
description: >
  The remedy for etcd-certificates-expire. No Patroni can connect to the restarted etcd, but the leader reaches all
  members over TLS and goes on. Their certificates must not expire at the same time.
reference: Patroni's docs/dcs_failsafe_mode.rst
tags: [dcs, tls, failsafe, incident]
stack: { topology: haproxy, profile: fast, settings: { failsafeMode: true } }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - fault: certificate-expiry
    target: all-dcs
    hold: 2s
  - { fault: restart, target: etcd1, grace: 1s, hold: 2s }
  - { fault: restart, target: etcd2, grace: 1s, hold: 2s }
  - { fault: restart, target: etcd3, grace: 1s, hold: 20s }
  - heal: all
expect:
  leader: stays
  writeOutage: '< 5s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
