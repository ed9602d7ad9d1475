# yaml-language-server: $schema=../schema.json
name: power-cycle
title: The whole cluster loses power
act: >
  Start etcd first, then the database nodes, which elect a leader by themselves. Check `patronictl list` before you let
  applications connect.
description: >
  All nodes are killed, etcd last, and started again after 5 s: the same data, one leader, no acknowledged write
  lost.
reference: a restart of all hosts loses no acknowledged write
tags: [power]
stack: { topology: haproxy, profile: fast }
steps:
  - fault: kill
    target: haproxy
  - fault: kill
    target: all-replicas
  - fault: kill
    target: leader
  - fault: kill
    target: all-dcs
    hold: 5s
  - heal: all
expect:
  leader: any
  writeOutage: '> 5s'
  lostWrites: 0
  staleWrites: 0
  # A HAProxy that starts takes every server for UP until it has checked it: docs/reference/findings.md#haproxy-start.
  misroutes: '< 100'
  readsOnPrimary: '< 100'
