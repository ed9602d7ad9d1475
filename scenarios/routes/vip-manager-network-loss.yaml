# yaml-language-server: $schema=../schema.json
name: vip-manager-network-loss
title: The old leader keeps vip-manager's virtual IP
act: >
  Nothing at once: vip-manager gives the virtual IP up within seconds. Afterwards check with `ip address` that only
  the new leader has it.
description: >
  The leader loses its network; vip-manager there waits for an answer of Consul and meanwhile keeps the virtual IP,
  also after the network is back (vip-manager#266). A client that shares the network of the old leader stays with
  it; others reach the new leader after its gratuitous ARP.
reference: vip-manager#266
tags: [leader, network, failover, consul, vip]
hazard: >
  Two nodes have the address until vip-manager has its answer. No setting of 1.0.2 closes this: `interval` does not bound
  a request that is under way.
# On a used stack, the agent's connection to the servers may be younger than the agent.
stack: { topology: consul, profile: fast, routes: [haproxy, vip-manager], fresh: true }
steps:
  # The cut follows one of the agent's keep-alives, which come every 30 s. vip-manager has its answer when the next
  # one fails: docs/reference/findings.md#isolated-vip-manager.
  - exec: until [ $(($(s6-svstat -o updownfor /run/service/consul) % 30 / 5)) = 1 ]; do sleep 1; done
    timeout: 40s
  - fault: partition
    target: leader
    hold: until-failover
  - wait: 5s
  - heal: all
  - wait: 15s
expect:
  leader: changes
  writeOutage: predicted
  lostWrites: { sync: 0, async: bounded }
  staleWrites: 0
  misroutes: 0
  twoHolders: '> 1s'
  timeline: '+1'
  # 74 s were measured where forgotten connections held up the shutdown: docs/reference/findings.md#slow-rejoin.
  rejoin: { means: any, within: 120s }
