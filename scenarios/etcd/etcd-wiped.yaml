# yaml-language-server: $schema=../schema.json
name: etcd-wiped
title: etcd is lost with all its data
act: >
  {Do:rebuild-etcd}. Afterwards check `patronictl list` and `patronictl show-config`.
description: >
  All three etcd members die, their disks are emptied, and they come back as a new, empty cluster. Patroni has to
  rebuild what was there, the configuration from patroni.dynamic.json, and go on with the same data.
reference: Patroni's docs/faq.rst
tags: [dcs]
# A new etcd has had one election, and must not have had fewer than the old one: see etcd-wiped-lower-term.
stack: { topology: haproxy, profile: fast, fresh: true }
steps:
  - fault: wipe
    target: all-dcs
    hold: 15s
  - heal: all
expect:
  leader: any
  writeOutage: '< 60s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
