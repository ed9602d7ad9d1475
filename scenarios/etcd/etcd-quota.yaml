# yaml-language-server: $schema=../schema.json
name: etcd-quota
title: etcd reaches its quota, then the leader dies
act: >
  {Do:compact-etcd}. Afterwards alert on the size of etcd's database.
description: >
  etcd refuses writes but renews leases, so clients notice nothing. After 10 s the leader is killed, and no replica can
  take its key. The failover comes when etcd has room again, 30 s later.
reference: autobase-tech/autobase#528
tags: [etcd, disk, hazard, incident]
hazard: >
  A cluster whose etcd is at its quota looks healthy to clients, but cannot fail over.
stack: { topology: haproxy, profile: fast }
load: { writesPerSecond: 20, readsPerSecond: 10 }
steps:
  - { fault: etcd-quota, target: dcs-leader, id: quota, hold: 10s }
  - { fault: kill, target: leader, hold: 30s }
  - heal: quota
  - wait: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: '> 29s'
  lostWrites: { async: bounded }
  timeline: '+1'
