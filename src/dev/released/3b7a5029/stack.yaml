# Written by: patroni-chaos import --patroni patroni.yml
# Run a scenario on it: patroni-chaos run leader-kill --stack THIS-FILE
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
layout:
  nodes:
    patroni1:
      dcs:
        - { host: dcs1, port: dcs }
        - { host: dcs2, port: dcs }
        - { host: dcs3, port: dcs }
      postgres:
        usesSocket: false
        usesSocketToReplicate: false
        accounts:
          superuser: { user: postgres, password: 1 }
          replication: { user: replicator, password: 2 }
      rest: {}
      watchdog: { mode: required, safetyMargin: 5 }
    patroni2:
      dcs:
        - { host: dcs1, port: dcs }
        - { host: dcs2, port: dcs }
        - { host: dcs3, port: dcs }
      postgres:
        usesSocket: false
        usesSocketToReplicate: false
        accounts:
          superuser: { user: postgres, password: 1 }
          replication: { user: replicator, password: 2 }
      rest: {}
      watchdog: { mode: required, safetyMargin: 5 }
    patroni3:
      dcs:
        - { host: dcs1, port: dcs }
        - { host: dcs2, port: dcs }
        - { host: dcs3, port: dcs }
      postgres:
        usesSocket: false
        usesSocketToReplicate: false
        accounts:
          superuser: { user: postgres, password: 1 }
          replication: { user: replicator, password: 2 }
      rest: {}
      watchdog: { mode: required, safetyMargin: 5 }
changes:
  - { at: patroni.yml:10, was: watchdog, why: "changed: an emulated device with safety_margin 5" }
  - { at: not known, was: etcd's heartbeat and election, why: "assumed: etcd's defaults, 100 ms and 1 s; write etcdHeartbeatMs and etcdElectionMs" }
  - { at: not known, was: later edits of bootstrap.dcs, why: "assumed: none; --show-config FILE has what is in force" }
  - { at: not known, was: hosts of the DCS, why: "assumed: its own, where a member has neither the address nor the name of a node" }
  - { at: not known, was: connect_address, why: "assumed: each node announces its own; --env-file FILE fills in variables" }
  - { at: not known, was: pg_hba.conf, why: "assumed: it lets the nodes replicate and rewind; the sources do not have all of its lines" }
  - { at: not known, was: passwords that the files lack, why: "assumed: the right ones come from the environment; --env-file FILE" }
  - { at: not known, was: number of nodes, why: "assumed: that of the topology; write nodes where there are others" }
  - { at: not known, was: the other nodes' files, why: "assumed: the same, but for addresses, tags and recovery_conf; give --patroni once for each node" }
  - { at: not known, was: versions, why: "assumed: those of Debian's usual release; write suite or versions" }
  - { at: not known, was: way of clients, why: "assumed: HAProxy with the checks of profile production; --haproxy FILE" }
  - { at: patroni.yml:3, was: etcd3, why: "changed: the addresses of the containers", routine: true }
  - { at: patroni.yml:1, was: scope, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: patroni.yml:2, was: name, why: "changed: `layout` has it, with stand-ins", routine: true }
