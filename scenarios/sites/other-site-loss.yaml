# yaml-language-server: $schema=../schema.json
name: other-site-loss
title: A whole site without the leader is lost
act: >
  Nothing at once. When the site is back, check that its DCS members are healthy and that its nodes stream (`patronictl
  list`).
description: >
  The nodes, DCS members and proxies of another site than the leader's die together. In synchronous mode, it is the site
  for which commits wait. The leader goes on if the DCS keeps its quorum, and in strict mode if a standby is left.
reference: Patroni's docs/ha_multi_dc.rst
tags: [site, replica, acceptance]
acceptance:
  needs: [sites]
  decides: [rto]
  order: 185
  hits: another site than the leader's
  onlyOnCopy: it would take down a whole site
stack:
  topology: haproxy
  profile: fast
  layout:
    sites: { east: [patroni1, dcs1], west: [patroni2, dcs2], north: [patroni3, dcs3] }
steps:
  - fault: kill
    target: remote-replica
    wholeSite: true
    hold: 25s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
  rejoin: { means: [restart], within: 60s }
