# yaml-language-server: $schema=../schema.json
name: steady
title: Nothing happens
act: >
  Nothing. This run injects no fault, so if it does not pass, trust no other result from the same machine until it does.
description: >
  No fault at all. It must show no outage, no lost write and no change of the leader: a machine that shows outages
  without a fault cannot measure those of a fault. Run it first on a machine whose numbers you want to trust.
reference: 'no fault: what a run without one has to show'
tags: [baseline]
stack: { topology: haproxy, profile: fast }
steps:
  - wait: 15s
expect:
  leader: stays
  writeOutage: none
  readOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
