# Written by: patroni-chaos import --patroni patroni.yml
# Run a scenario on it: npx patroni-chaos run leader-kill --stack THIS-FILE
# Its keys are those of `stack:` in a scenario. Change what you like.
# db1 is patroni1

topology: haproxy
profile: production
suite: trixie
dcsNodes: 3
settings:
  etcdHeartbeatMs: 100
  etcdElectionMs: 1000
patroni:
  ttl: 20
  loop_wait: 2
  retry_timeout: 3
  maximum_lag_on_failover: 1048576
  maximum_lag_on_syncnode: -1
  primary_start_timeout: 300
  synchronous_mode: false
  synchronous_mode_strict: false
  synchronous_node_count: 1
  failsafe_mode: false
  check_timeline: false
  postgresql:
    use_pg_rewind: false
    use_slots: true
postgresql:
  max_connections: 100
watchdog:
  mode: required
  safetyMargin: 5
changes:
  - { at: patroni.yml:10, was: watchdog, why: "changed: an emulated device with mode required and safety_margin 5" }
  - { at: not known, was: etcd's heartbeat and election, why: "assumed: etcd's defaults, 100 ms and 1 s; write etcdHeartbeatMs and etcdElectionMs" }
  - { at: not known, was: later edits of bootstrap.dcs, why: "assumed: none; --show-config FILE has what is in force" }
  - { at: not known, was: number of nodes, why: "assumed: that of the topology; write nodes where there are others" }
  - { at: not known, was: the other nodes' files, why: "assumed: the same, but for tags and recovery_conf; give --patroni once for each node" }
  - { at: not known, was: versions, why: "assumed: those of Debian's usual release; write suite or versions" }
  - { at: not known, was: way of clients, why: "assumed: HAProxy with the checks of profile production; --haproxy FILE" }
  - { at: patroni.yml:3, was: etcd3, why: "changed: the addresses of the containers", routine: true }
  - { at: patroni.yml:1, was: scope, why: "left out: the stack has its own", routine: true }
  - { at: patroni.yml:2, was: name, why: "left out: the stack has its own", routine: true }
