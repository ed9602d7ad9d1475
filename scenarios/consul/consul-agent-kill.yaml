# yaml-language-server: $schema=../schema.json
name: consul-agent-kill
title: The leader's Consul agent is killed
act: >
  Nothing: its supervisor starts the agent again. Check that a supervisor, such as systemd, restarts the agent;
  otherwise Patroni demotes the leader within retry_timeout.
description: >
  The agent on the leader's host is killed (SIGKILL) and restarted by its supervisor. The servers hold its sessions,
  which survive. Patroni retries for retry_timeout, 9 s here, so the leader has to go on without a failed write.
reference: patroni#1588
tags: [leader, dcs, consul]
stack: { topology: consul, profile: fast, settings: { retryTimeout: 9 } }
steps:
  - fault: process
    target: leader
    process: consul-agent
    signal: kill
    hold: 15s
  - heal: all
expect:
  leader: stays
  writeOutage: none
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  timeline: same
