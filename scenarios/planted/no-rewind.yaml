# yaml-language-server: $schema=../schema.json
name: no-rewind
title: 'Planted bug: the old leader is copied anew instead of rewound'
description: >
  The steps and expectations of leader-network-loss, on a cluster without use_pg_rewind. Patroni removes the data of the
  diverged node and takes a base backup, so the cluster is healthy in the end. The run has to fail on the way in which
  the old leader came back.
reference: a planted bug
tags: [planted]
stack:
  topology: haproxy
  profile: fast
  fresh: true
  patroni: { postgresql: { use_pg_rewind: false, remove_data_directory_on_diverged_timelines: true } }
steps:
  - fault: partition
    target: leader
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  readOutage: '< 3s'
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  readOnly: replicas
  timeline: '+1'
  rejoin: { means: rewind, within: 120s }
