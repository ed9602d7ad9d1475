# yaml-language-server: $schema=../schema.json
name: etcd-wiped-lower-term
title: etcd is lost with all its data after several leader elections
act: >
  Patroni rejects the rebuilt etcd, whose Raft term is lower than the old etcd's. If it logs `Old known term`,
  {do:restart-patroni}.
description: >
  An etcd leader dies and comes back, as it does now and then; later all members lose their disks. The new cluster
  begins with a lower Raft term than Patroni remembers. Observed for 30 s, then Patroni is killed and restarted on
  every node.
reference: docs/reference/findings.md#rebuilt-etcd; patroni/dcs/etcd3.py (StaleEtcdNode)
tags: [dcs, hazard]
hazard: >
  Patroni takes an etcd whose Raft term is lower than the last one it saw for a member that was left behind, and asks
  none of them. The cluster stays read-only until Patroni has been restarted everywhere. No setting of Patroni closes
  this gap, but an etcd that is rebuilt with another initial-cluster-token does: Patroni then forgets the term
  (etcd-wiped-new-token).
stack: { topology: haproxy, profile: fast, fresh: true }
steps:
  - fault: kill
    target: dcs-leader
    hold: 5s
  - heal: all
  - wait: 3s
  - fault: wipe
    target: all-dcs
    hold: 10s
  - heal: all
  - wait: 30s
  - parallel:
      - fault: process
        target: patroni1
        process: patroni
        signal: kill
      - fault: process
        target: patroni2
        process: patroni
        signal: kill
      - fault: process
        target: patroni3
        process: patroni
        signal: kill
  - heal: all
expect:
  leader: any
  # The wipe lasts 10 s, and a leader goes on for some seconds: without the hazard writes would be back before this.
  writeOutage: '> 30s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
