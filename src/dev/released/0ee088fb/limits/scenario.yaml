name: leader-kill
title: The leader dies
act: >
  Nothing while it fails over. Afterwards check that the old leader streams
  again (`patronictl list`), and reinitialize it if it does not (`patronictl
  reinit`).
description: >
  The leader's container is killed (SIGKILL), as in a power loss: the leader key
  is not released, so the replicas wait for its ttl to run out before one of
  them promotes. The writes that had not reached that replica are lost, within
  the bounds of asynchronous replication. Then the old leader is started again
  and has to come back as a replica.
reference: Patroni's docs/replication_modes.rst
tags:
  - leader
  - failover
  - acceptance
  - application
stack:
  topology: haproxy
  suite: trixie
  profile: production
  settings:
    etcdHeartbeatMs: 100
    etcdElectionMs: 1000
    ttl: 20
    loopWait: 2
    retryTimeout: 9
    maximumLagOnFailover: 1048576
    maximumLagOnSyncnode: -1
    primaryStartTimeout: 0
    synchronousMode: true
    synchronousModeStrict: true
    synchronousNodeCount: 1
    failsafeMode: true
  patroni:
    check_timeline: false
    postgresql:
      use_pg_rewind: true
      use_slots: true
  postgresql:
    max_connections: 200
    wal_log_hints: on
    max_slot_wal_keep_size: 20GB
  tags:
    patroni1:
      nofailover: false
      nosync: false
  dcsNodes: 3
  layout:
    nodes:
      patroni1:
        dcs:
          - host: dcs1
            port: dcs
          - host: dcs2
            port: dcs
          - host: dcs3
            port: dcs
        rest:
          listens:
            - all
          announces:
            host: patroni1
            port: rest
          login:
            user: user1
            password: 3
        postgres:
          listens:
            - all
          announces:
            host: patroni1
            port: postgres
          accounts:
            superuser:
              user: postgres
              password: 1
            replication:
              user: replicator
              password: 2
          hba:
            - type: local
              databases:
                - all
              users:
                - all
              method: peer
            - type: host
              databases:
                - all
              users:
                - all
              from:
                - loopback
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - loopback
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - patroni1
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - patroni2
                - patroni3
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - patroni2
                - patroni3
              method: password
            - type: host
              databases:
                - all
              users:
                - all
              from:
                - patroni1
                - patroni2
                - patroni3
              method: password
          hbaFrom: file
          sockets: own-directory
          usesSocket: false
          usesSocketToReplicate: false
        watchdog:
          mode: required
          safetyMargin: 5
      patroni2:
        dcs:
          - host: dcs1
            port: dcs
          - host: dcs2
            port: dcs
          - host: dcs3
            port: dcs
        rest:
          login:
            user: user1
            password: 3
        postgres:
          accounts:
            superuser:
              user: postgres
              password: 1
            replication:
              user: replicator
              password: 2
          hba:
            - type: local
              databases:
                - all
              users:
                - all
              method: peer
            - type: host
              databases:
                - all
              users:
                - all
              from:
                - loopback
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - loopback
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - patroni1
                - patroni2
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - patroni2
                - patroni1
                - patroni3
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - patroni2
                - patroni1
                - patroni3
              method: password
            - type: host
              databases:
                - all
              users:
                - all
              from:
                - patroni1
                - patroni2
                - patroni3
              method: password
          hbaFrom: file
          sockets: own-directory
          usesSocket: false
          usesSocketToReplicate: false
        watchdog:
          mode: required
          safetyMargin: 5
      patroni3:
        dcs:
          - host: dcs1
            port: dcs
          - host: dcs2
            port: dcs
          - host: dcs3
            port: dcs
        rest:
          login:
            user: user1
            password: 3
        postgres:
          accounts:
            superuser:
              user: postgres
              password: 1
            replication:
              user: replicator
              password: 2
          hba:
            - type: local
              databases:
                - all
              users:
                - all
              method: peer
            - type: host
              databases:
                - all
              users:
                - all
              from:
                - loopback
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - loopback
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - patroni1
                - patroni3
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - patroni2
                - patroni3
                - patroni1
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
                - patroni2
                - patroni3
                - patroni1
              method: password
            - type: host
              databases:
                - all
              users:
                - all
              from:
                - patroni1
                - patroni3
                - patroni2
              method: password
          hbaFrom: file
          sockets: own-directory
          usesSocket: false
          usesSocketToReplicate: false
        watchdog:
          mode: required
          safetyMargin: 5
    initdb:
      checksums: true
  programs: []
  watchdog:
    mode: required
    safetyMargin: 5
    bootTime: 20s
  changes:
    - at: db1.yml:33
      was: watchdog
      why: "changed: an emulated device with safety_margin 5"
      kind: stand-in
    - at: not known
      was: etcd's heartbeat and election
      why: "assumed: etcd's defaults, 100 ms and 1 s; --etcd FILE has yours"
      kind: premise
    - at: not known
      was: hosts of the DCS
      why: "assumed: its own, where a member has neither the address nor the name of a
        node"
      kind: premise
    - at: not known
      was: later edits of bootstrap.dcs
      why: "assumed: none; --show-config FILE has what is in force"
      kind: premise
    - at: not known
      was: pg_hba
      why: "assumed: its names and networks admit the nodes, where the files do not
        show their addresses"
      kind: premise
    - at: not known
      was: number of nodes
      why: "assumed: three; give --patroni once for each node"
      kind: assumed
      affects: promotion
      name: node-count
      option: --nodes N
    - at: not known
      was: the other nodes' files
      why: "assumed: the same, but for addresses, tags and recovery_conf; give
        --patroni once for each node"
      kind: premise
    - at: not known
      was: versions
      why: "assumed: yours behave as the twin's, which are Debian's; --running names
        yours"
      kind: premise
    - at: not known
      was: client route
      why: "assumed: libpq's list of all nodes; --haproxy, --keepalived or
        --vip-manager FILE has yours"
      kind: premise
    - at: db1.yml:12
      was: etcd3
      why: "changed: the addresses of the containers"
      kind: stand-in
      routine: true
    - at: db1.yml:41
      was: postgresql.listen
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db1.yml:42
      was: postgresql.connect_address
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db1.yml:43
      was: postgresql.data_dir
      why: "left out: the stack has its own"
      kind: stand-in
      routine: true
    - at: db1.yml:45
      was: unix_socket_directories
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db1.yml:46
      was: postgresql.pg_hba
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db1.yml:57
      was: postgresql.authentication
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db1.yml:2
      was: scope
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db1.yml:3
      was: name
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db1.yml:5
      was: restapi
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db1.yml:16
      was: bootstrap.initdb
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
  fresh: false
  file: db1.yml
load:
  writesPerSecond: 100
  readsPerSecond: 50
  writers: 10
  readers: 5
  connectTimeout: 2s
  statementTimeout: 30s
  backoff:
    initial: 100ms
    max: 1s
steady: 2500ms
after: 1s
steps:
  - fault: kill
    target: leader
    hold: until-failover
  - heal: all
rounds: 1
expect:
  leader: changes
  writeOutage: predicted
  readOutage: any
  lostWrites:
    sync: 0
    async: bounded
  staleWrites: 0
  misroutes: 0
  readsOnPrimary: 0
  twoHolders: < 1s
  timeline: "+1"
  rejoin:
    means: any
    within: 60s
adaptiveLoad: true
isBuiltIn: true
userOptions:
  config:
    - db1.yml
  rtoMs: 30000
  rpoMs: 0
