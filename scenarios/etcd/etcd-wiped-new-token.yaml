# yaml-language-server: $schema=../schema.json
name: etcd-wiped-new-token
title: etcd is lost with all its data and comes back with another token
act: >
  {Do:rebuild-etcd}. Afterwards check that `patronictl show-config` shows the settings that you expect.
description: >
  As etcd-wiped-lower-term, but the rebuilt etcd has another initial-cluster-token, and so another cluster ID. Patroni
  remembers the Raft term of one cluster ID only: the lower term of the new cluster must not keep it out. Patroni is
  not restarted.
reference: docs/reference/findings.md#rebuilt-etcd; patroni/dcs/etcd3.py (StaleEtcdNodeGuard)
tags: [dcs]
stack: { topology: haproxy, profile: fast, fresh: true }
steps:
  - fault: kill
    target: dcs-leader
    hold: 5s
  - heal: all
  - wait: 3s
  - fault: wipe
    target: all-dcs
    token: new
    hold: 10s
  - heal: all
expect:
  leader: any
  # With the old token it is longer than 40 s: the 10 s of the wipe and the 30 s for which its twin watches Patroni
  # refuse.
  writeOutage: '< 35s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
