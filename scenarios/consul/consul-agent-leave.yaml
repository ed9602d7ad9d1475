# yaml-language-server: $schema=../schema.json
name: consul-agent-leave
title: The leader's Consul agent leaves the cluster
act: >
  If the PostgreSQL leader has changed, look for lost writes. An agent's restart must be over within retry_timeout, so
  check your timers (docs/reference/timings.md#recommended-timers).
description: >
  The agent on the leader's host is ended gracefully (SIGTERM), as by a package upgrade. A client agent leaves then, and
  Consul ends the sessions of its node at once, long before ttl, and the leader key with them. The replicas see that
  there is no leader, ask it, and must not promote: it is alive. The agent is restarted, and the leader takes its key
  again (patroni#1661, #2070).
reference: patroni#1661, patroni#2070
tags: [leader, dcs, consul]
# The agent is back after 5 to 6 s, which Patroni's default retry_timeout outlasts. With the profile's 3 s the leader
# demotes, and writes can be lost: docs/reference/findings.md#consul-agent-restart.
stack: { topology: consul, profile: fast, settings: { retryTimeout: 9 } }
steps:
  - fault: process
    target: leader
    process: consul-agent
    signal: terminate
    hold: 20s
  - heal: all
expect:
  leader: stays
  writeOutage: '< 10s'
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
