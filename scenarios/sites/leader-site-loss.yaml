# yaml-language-server: $schema=../schema.json
name: leader-site-loss
title: The leader's whole site is lost
act: >
  Nothing while it fails over. When the site is back, check that its DCS members are healthy and that its nodes stream
  (`patronictl list`).
description: >
  The leader dies together with the other nodes, DCS members and proxies of its site. A node in another site takes over
  if the DCS keeps its quorum. In synchronous mode, that node also has to be a synchronous standby.
reference: Patroni's docs/ha_multi_dc.rst
tags: [site, leader, failover, acceptance]
acceptance:
  needs: [sites]
  decides: [rto]
  order: 190
  hits: the leader's site
  onlyOnCopy: it would take down a whole site
stack:
  topology: haproxy
  profile: fast
  layout:
    sites: { east: [patroni1, dcs1], west: [patroni2, dcs2], north: [patroni3, dcs3] }
steps:
  - fault: kill
    target: leader
    wholeSite: true
    hold: until-failover
  - heal: all
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  timeline: '+1'
  rejoin: { means: any, within: 60s }
