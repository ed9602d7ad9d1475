# yaml-language-server: $schema=../schema.json
name: reads-need-leader
title: 'Planted bug: the read-only port dies with the quorum'
description: >
  The steps and expectations of etcd-quorum-loss, but HAProxy's check of port 5001 is /read-only-sync. Without
  synchronous_mode only the leader passes it, so reads work until the leader demotes itself. The run has to fail on the
  outage of reads.
reference: a planted bug
tags: [planted]
stack:
  topology: haproxy
  profile: fast
  settings: { haproxyRoCheck: OPTIONS /read-only-sync }
steps:
  - fault: kill
    target: dcs-majority
    hold: 30s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 45s'
  readOutage: '< 3s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readOnly: everywhere
