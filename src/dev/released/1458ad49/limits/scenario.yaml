name: leader-kill
title: The leader dies
act: >
  Nothing while it fails over. If the old leader stays out afterwards, and its
  log shows that pg_rewind has failed, first let any crash recovery or pg_rewind
  end, save the writes that only this node has, and then reinitialize the node
  with `patronictl reinit`. A reinit erases the data directory, and copies all
  data anew.
description: >
  The leader dies and falls silent, as in a power loss: the leader key is not
  released, so the replicas wait for its ttl to run out before one of them
  promotes. The writes that had not reached that replica are lost, within the
  bounds of asynchronous replication. Then the old leader is started again and
  has to come back as a replica.
reference: Patroni's docs/replication_modes.rst
tags:
  - leader
  - failover
  - acceptance
  - application
acceptance:
  needs: []
  decides:
    - rto
  order: 120
  hits: the leader's host
stack:
  topology: haproxy
  suite: trixie
  profile: production
  settings:
    haproxyRwCheck: GET /primary
    haproxyRoCheck: GET /replica?lag=16MB
    haproxyInter: 1s
    haproxyFastinter: 1s
    haproxyDowninter: 1s
    haproxyFall: 3
    haproxyRwRise: 2
    haproxyRoRise: 2
    haproxyTimeoutCheck: 2s
    haproxyTimeoutConnect: 3s
    haproxyTimeoutClient: 30m
    haproxyTimeoutServer: 30m
    haproxyRetries: 3
    haproxyOnMarkedDown: shutdown-sessions
    etcdHeartbeatMs: 100
    etcdElectionMs: 1000
    ttl: 20
    loopWait: 2
    retryTimeout: 6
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
    patroni2:
      nofailover: false
      nosync: false
    patroni3:
      nofailover: false
      nosync: false
  nodes: 3
  dcsNodes: 3
  haproxy: >
    global
        maxconn 400

    defaults
        mode tcp
        timeout connect 3s
        timeout check 2s
        timeout client 30m
        timeout server 30m

    listen postgres_rw
        bind *:5000
        option httpchk GET /primary
        http-check expect status 200
        default-server inter 1s fall 3 rise 2 maxconn 150 on-marked-down shutdown-sessions
        server patroni1 patroni1:5432 check port 8008 resolvers docker init-addr none
        server patroni2 patroni2:5432 check port 8008 resolvers docker init-addr none
        server patroni3 patroni3:5432 check port 8008 resolvers docker init-addr none

    listen postgres_ro
        bind *:5001
        balance roundrobin
        option httpchk GET /replica?lag=16MB
        http-check expect status 200
        default-server inter 1s fall 3 rise 2 maxconn 150 on-marked-down shutdown-sessions
        server patroni1 patroni1:5432 check port 8008 resolvers docker init-addr none
        server patroni2 patroni2:5432 check port 8008 resolvers docker init-addr none
        server patroni3 patroni3:5432 check port 8008 resolvers docker init-addr none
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
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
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
          listens:
            - all
          announces:
            host: patroni2
            port: rest
          login:
            user: user1
            password: 3
        postgres:
          listens:
            - all
          announces:
            host: patroni2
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
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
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
          listens:
            - all
          announces:
            host: patroni3
            port: rest
          login:
            user: user1
            password: 3
        postgres:
          listens:
            - all
          announces:
            host: patroni3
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
              method: password
            - type: host
              databases:
                - replication
              users:
                - replicator
              from:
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
    initdb:
      checksums: true
    proxies:
      haproxy:
        count: 1
        isRestarted: true
        restartDelayMs: 2000
  programs:
    - program: haproxy
      host: proxy1
  watchdog:
    mode: required
    safetyMargin: 5
    bootTime: 20s
  changes:
    - at: db1.yml:33
      was: watchdog
      why: "changed: an emulated device with safety_margin 5"
      kind: stand-in
    - at: db2.yml:33
      was: watchdog
      why: "changed: an emulated device with safety_margin 5"
      kind: stand-in
    - at: db3.yml:33
      was: watchdog
      why: "changed: an emulated device with safety_margin 5"
      kind: stand-in
    - at: not known
      was: etcd's heartbeat and election
      why: "assumed: etcd's defaults, 100 ms and 1 s"
      kind: premise
      option: --etcd FILE
    - at: not known
      was: later edits of bootstrap.dcs
      why: "assumed: none"
      kind: premise
      option: --show-config FILE
    - at: not known
      was: versions
      why: "assumed: yours behave as the twin's"
      kind: premise
      option: --running patroni=VERSION
    - at: db1.yml:12
      was: etcd3
      why: "changed: the addresses of the containers"
      kind: stand-in
      routine: true
    - at: db2.yml:12
      was: etcd3
      why: "changed: the addresses of the containers"
      kind: stand-in
      routine: true
    - at: db3.yml:12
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
    - at: db2.yml:41
      was: postgresql.listen
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db2.yml:42
      was: postgresql.connect_address
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db2.yml:43
      was: postgresql.data_dir
      why: "left out: the stack has its own"
      kind: stand-in
      routine: true
    - at: db2.yml:45
      was: unix_socket_directories
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db2.yml:46
      was: postgresql.pg_hba
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db2.yml:57
      was: postgresql.authentication
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db3.yml:41
      was: postgresql.listen
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db3.yml:42
      was: postgresql.connect_address
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db3.yml:43
      was: postgresql.data_dir
      why: "left out: the stack has its own"
      kind: stand-in
      routine: true
    - at: db3.yml:45
      was: unix_socket_directories
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db3.yml:46
      was: postgresql.pg_hba
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db3.yml:57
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
    - at: db2.yml:2
      was: scope
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db2.yml:3
      was: name
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db2.yml:5
      was: restapi
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db2.yml:16
      was: bootstrap.initdb
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db3.yml:2
      was: scope
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db3.yml:3
      was: name
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db3.yml:5
      was: restapi
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: db3.yml:16
      was: bootstrap.initdb
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:12
      was: listen writes
      why: "changed: the name by which the run finds it"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:17
      was: server db1
      why: "changed: the address of the container"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:18
      was: server db2
      why: "changed: the address of the container"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:19
      was: server db3
      why: "changed: the address of the container"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:21
      was: listen reads
      why: "changed: the name by which the run finds it"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:27
      was: server db1
      why: "changed: the address of the container"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:28
      was: server db2
      why: "changed: the address of the container"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:29
      was: server db3
      why: "changed: the address of the container"
      kind: stand-in
      routine: true
  clusterName: shop
  nodeNames:
    patroni1: db1
    patroni2: db2
    patroni3: db3
  fresh: false
  file: compose/examples/audit
  places:
    dcsNodes: compose/examples/audit/db1.yml:13
    sharedHosts: compose/examples/audit/db1.yml:13
    nodes.patroni1.dcs: compose/examples/audit/db1.yml:13
    nodes.patroni2.dcs: compose/examples/audit/db2.yml:13
    nodes.patroni3.dcs: compose/examples/audit/db3.yml:13
    nodes.patroni1.cluster: compose/examples/audit/db1.yml:2
    nodes.patroni1.name: compose/examples/audit/db1.yml:3
    nodes.patroni1.postgres.listens: compose/examples/audit/db1.yml:41
    nodes.patroni1.postgres.announces: compose/examples/audit/db1.yml:42
    nodes.patroni1.postgres.hba: compose/examples/audit/db1.yml:46
    nodes.patroni1.postgres.hba.0: compose/examples/audit/db1.yml:47
    nodes.patroni1.postgres.hba.1: compose/examples/audit/db1.yml:49
    nodes.patroni1.postgres.hba.2: compose/examples/audit/db1.yml:50
    nodes.patroni1.postgres.hba.3: compose/examples/audit/db1.yml:52
    nodes.patroni1.postgres.hba.4: compose/examples/audit/db1.yml:53
    nodes.patroni1.postgres.hba.5: compose/examples/audit/db1.yml:54
    nodes.patroni1.postgres.hba.6: compose/examples/audit/db1.yml:56
    nodes.patroni1.postgres.sockets: compose/examples/audit/db1.yml:45
    nodes.patroni1.watchdog: compose/examples/audit/db1.yml:34
    nodes.patroni1.postgres.accounts: compose/examples/audit/db1.yml:57
    nodes.patroni1.postgres.accounts.superuser: compose/examples/audit/db1.yml:58
    nodes.patroni1.postgres.accounts.replication: compose/examples/audit/db1.yml:61
    nodes.patroni1.rest.listens: compose/examples/audit/db1.yml:6
    nodes.patroni1.rest.announces: compose/examples/audit/db1.yml:7
    nodes.patroni1.rest.login: compose/examples/audit/db1.yml:8
    nodes.patroni2.cluster: compose/examples/audit/db2.yml:2
    nodes.patroni2.name: compose/examples/audit/db2.yml:3
    nodes.patroni2.postgres.listens: compose/examples/audit/db2.yml:41
    nodes.patroni2.postgres.announces: compose/examples/audit/db2.yml:42
    nodes.patroni2.postgres.hba: compose/examples/audit/db2.yml:46
    nodes.patroni2.postgres.hba.0: compose/examples/audit/db2.yml:47
    nodes.patroni2.postgres.hba.1: compose/examples/audit/db2.yml:49
    nodes.patroni2.postgres.hba.2: compose/examples/audit/db2.yml:50
    nodes.patroni2.postgres.hba.3: compose/examples/audit/db2.yml:52
    nodes.patroni2.postgres.hba.4: compose/examples/audit/db2.yml:53
    nodes.patroni2.postgres.hba.5: compose/examples/audit/db2.yml:54
    nodes.patroni2.postgres.hba.6: compose/examples/audit/db2.yml:56
    nodes.patroni2.postgres.sockets: compose/examples/audit/db2.yml:45
    nodes.patroni2.watchdog: compose/examples/audit/db2.yml:34
    nodes.patroni2.postgres.accounts: compose/examples/audit/db2.yml:57
    nodes.patroni2.postgres.accounts.superuser: compose/examples/audit/db2.yml:58
    nodes.patroni2.postgres.accounts.replication: compose/examples/audit/db2.yml:61
    nodes.patroni2.rest.listens: compose/examples/audit/db2.yml:6
    nodes.patroni2.rest.announces: compose/examples/audit/db2.yml:7
    nodes.patroni2.rest.login: compose/examples/audit/db2.yml:8
    nodes.patroni3.cluster: compose/examples/audit/db3.yml:2
    nodes.patroni3.name: compose/examples/audit/db3.yml:3
    nodes.patroni3.postgres.listens: compose/examples/audit/db3.yml:41
    nodes.patroni3.postgres.announces: compose/examples/audit/db3.yml:42
    nodes.patroni3.postgres.hba: compose/examples/audit/db3.yml:46
    nodes.patroni3.postgres.hba.0: compose/examples/audit/db3.yml:47
    nodes.patroni3.postgres.hba.1: compose/examples/audit/db3.yml:49
    nodes.patroni3.postgres.hba.2: compose/examples/audit/db3.yml:50
    nodes.patroni3.postgres.hba.3: compose/examples/audit/db3.yml:52
    nodes.patroni3.postgres.hba.4: compose/examples/audit/db3.yml:53
    nodes.patroni3.postgres.hba.5: compose/examples/audit/db3.yml:54
    nodes.patroni3.postgres.hba.6: compose/examples/audit/db3.yml:56
    nodes.patroni3.postgres.sockets: compose/examples/audit/db3.yml:45
    nodes.patroni3.watchdog: compose/examples/audit/db3.yml:34
    nodes.patroni3.postgres.accounts: compose/examples/audit/db3.yml:57
    nodes.patroni3.postgres.accounts.superuser: compose/examples/audit/db3.yml:58
    nodes.patroni3.postgres.accounts.replication: compose/examples/audit/db3.yml:61
    nodes.patroni3.rest.listens: compose/examples/audit/db3.yml:6
    nodes.patroni3.rest.announces: compose/examples/audit/db3.yml:7
    nodes.patroni3.rest.login: compose/examples/audit/db3.yml:8
    initdb: compose/examples/audit/db1.yml:16
    haproxy:1: compose/examples/audit/haproxy.cfg:2
    haproxy:2: compose/examples/audit/haproxy.cfg:3
    haproxy:3: compose/examples/audit/haproxy.cfg:5
    haproxy:4: compose/examples/audit/haproxy.cfg:5
    haproxy:5: compose/examples/audit/haproxy.cfg:6
    haproxy:6: compose/examples/audit/haproxy.cfg:7
    haproxy:7: compose/examples/audit/haproxy.cfg:8
    haproxy:8: compose/examples/audit/haproxy.cfg:9
    haproxy:9: compose/examples/audit/haproxy.cfg:10
    haproxy:10: compose/examples/audit/haproxy.cfg:12
    haproxy:11: compose/examples/audit/haproxy.cfg:12
    haproxy:12: compose/examples/audit/haproxy.cfg:13
    haproxy:13: compose/examples/audit/haproxy.cfg:14
    haproxy:14: compose/examples/audit/haproxy.cfg:15
    haproxy:15: compose/examples/audit/haproxy.cfg:16
    haproxy:16: compose/examples/audit/haproxy.cfg:17
    haproxy:17: compose/examples/audit/haproxy.cfg:18
    haproxy:18: compose/examples/audit/haproxy.cfg:19
    haproxy:19: compose/examples/audit/haproxy.cfg:21
    haproxy:20: compose/examples/audit/haproxy.cfg:21
    haproxy:21: compose/examples/audit/haproxy.cfg:22
    haproxy:22: compose/examples/audit/haproxy.cfg:23
    haproxy:23: compose/examples/audit/haproxy.cfg:24
    haproxy:24: compose/examples/audit/haproxy.cfg:25
    haproxy:25: compose/examples/audit/haproxy.cfg:26
    haproxy:26: compose/examples/audit/haproxy.cfg:27
    haproxy:27: compose/examples/audit/haproxy.cfg:28
    haproxy:28: compose/examples/audit/haproxy.cfg:29
    haproxy:29: compose/examples/audit/haproxy.cfg:1
    max_connections: db1.yml:30
    wal_log_hints: db1.yml:29
    max_slot_wal_keep_size: db1.yml:31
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
    wholeHost: true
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
hasMemberNames: true
userOptions:
  config:
    - compose/examples/audit
  hasReleasesOfFiles: true
  rtoMs: 45000
  rpoMs: 0
isWorstCase: true
isBuiltIn: true
departures: []
filesSay:
  cluster:
    hosts:
      - name: db1
        programs:
          - program: patroni
            id: patroni1
      - name: db2
        programs:
          - program: patroni
            id: patroni2
      - name: db3
        programs:
          - program: patroni
            id: patroni3
      - name: 192.0.2.21
        programs:
          - program: etcd
            id: dcs1
      - name: 192.0.2.22
        programs:
          - program: etcd
            id: dcs2
      - name: 192.0.2.23
        programs:
          - program: etcd
            id: dcs3
      - name: proxy1
        isGuess: true
        programs:
          - program: haproxy
            id: proxy1
            isGuess: true
    writes:
      hops:
        - program: haproxy
          port: 5000
      to: leader
    reads:
      hops:
        - program: haproxy
          port: 5001
      to: replicas
    assumedHaproxy: "HAProxy 2.8 to 3.1 can freeze new connections with
      shutdown-sessions, which the test cluster prevents with `filter trace
      quiet`. To test your release, add `--running haproxy: X.Y.Z` to
      compose/examples/audit/audit-answers.yaml."
  warnings:
    - rule: slow-failover
      at: compose/examples/audit/db1.yml:19
      lines:
        - compose/examples/audit/db1.yml:19
        - compose/examples/audit/db2.yml:19
        - compose/examples/audit/db3.yml:19
      text: "the timers are too long for your limit: ttl 20 s and 8.5 s for a
        standby's rewind in strict mode (loop_wait 2 s)"
      remedy: ttl and the health checks are as short as is safe. Choose a longer RTO.
        See docs/reference/rules.md#slow-failover.
      fix:
        changes:
          - ttl and the health checks are as short as is safe. Choose a longer
            RTO.
        manual: docs/reference/rules.md#slow-failover
      symptoms:
        - harm: outage
          lastsUntilHeal: false
          isOfTimers: true
      isGuess: true
  doubts: []
  settingLines:
    retry_timeout:
      - compose/examples/audit/db1.yml:21
      - compose/examples/audit/db2.yml:21
      - compose/examples/audit/db3.yml:21
    failsafe_mode:
      - compose/examples/audit/db1.yml:25
      - compose/examples/audit/db2.yml:25
      - compose/examples/audit/db3.yml:25
    ttl:
      - compose/examples/audit/db1.yml:19
      - compose/examples/audit/db2.yml:19
      - compose/examples/audit/db3.yml:19
    loop_wait:
      - compose/examples/audit/db1.yml:20
      - compose/examples/audit/db2.yml:20
      - compose/examples/audit/db3.yml:20
    primary_start_timeout:
      - compose/examples/audit/db1.yml:22
      - compose/examples/audit/db2.yml:22
      - compose/examples/audit/db3.yml:22
    synchronous_mode_strict:
      - compose/examples/audit/db1.yml:24
      - compose/examples/audit/db2.yml:24
      - compose/examples/audit/db3.yml:24
    max_connections:
      - compose/examples/audit/db1.yml:30
      - compose/examples/audit/db2.yml:30
      - compose/examples/audit/db3.yml:30
    max_slot_wal_keep_size:
      - compose/examples/audit/db1.yml:31
      - compose/examples/audit/db2.yml:31
      - compose/examples/audit/db3.yml:31
    HAProxy inter:
      - compose/examples/audit/haproxy.cfg:16
    HAProxy fastinter:
      - compose/examples/audit/haproxy.cfg:16
    HAProxy downinter:
      - compose/examples/audit/haproxy.cfg:16
    HAProxy rise:
      - compose/examples/audit/haproxy.cfg:16
    HAProxy fall:
      - compose/examples/audit/haproxy.cfg:16
    HAProxy timeout check:
      - compose/examples/audit/haproxy.cfg:8
  timers:
    place: under bootstrap.dcs in compose/examples/audit/db1.yml,
      compose/examples/audit/db2.yml and compose/examples/audit/db3.yml
    keys:
      postgresql.parameters.wal_sender_timeout:
        key: wal_sender_timeout
        place: under bootstrap.dcs.postgresql.parameters in
          compose/examples/audit/db1.yml, compose/examples/audit/db2.yml and
          compose/examples/audit/db3.yml
    apply:
      - "Running clusters ignore bootstrap.dcs: use `patronictl edit-config`."
    dcsElectionMs: 2000
  untested: []
  accepted: []
placement:
  target: leader
  dcsLeader: same-host
failoverTimeout: 90s
