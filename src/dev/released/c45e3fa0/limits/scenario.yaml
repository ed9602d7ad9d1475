name: leader-kill
title: The leader dies
act: >
  Nothing while it fails over. If the old leader stays out afterwards, and its
  log shows that pg_rewind has failed, first let any crash recovery or pg_rewind
  end, save the writes that only this node has, and then reinitialize the node
  with `patronictl reinit`. A reinit erases the data directory, and copies all
  data anew.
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
  nodeNames:
    patroni1: db1
    patroni2: db2
    patroni3: db3
  fresh: false
  file: samples/
  places:
    dcsNodes: db1.yml:13
    sharedHosts: db1.yml:13
    nodes.patroni1.dcs: db1.yml:13
    nodes.patroni2.dcs: db2.yml:13
    nodes.patroni3.dcs: db3.yml:13
    nodes.patroni1.cluster: db1.yml:2
    nodes.patroni1.name: db1.yml:3
    nodes.patroni1.postgres.listens: db1.yml:41
    nodes.patroni1.postgres.announces: db1.yml:42
    nodes.patroni1.postgres.hba: db1.yml:46
    nodes.patroni1.postgres.hba.0: db1.yml:47
    nodes.patroni1.postgres.hba.1: db1.yml:49
    nodes.patroni1.postgres.hba.2: db1.yml:50
    nodes.patroni1.postgres.hba.3: db1.yml:52
    nodes.patroni1.postgres.hba.4: db1.yml:53
    nodes.patroni1.postgres.hba.5: db1.yml:54
    nodes.patroni1.postgres.hba.6: db1.yml:56
    nodes.patroni1.postgres.sockets: db1.yml:45
    nodes.patroni1.watchdog: db1.yml:34
    nodes.patroni1.postgres.accounts: db1.yml:57
    nodes.patroni1.postgres.accounts.superuser: db1.yml:58
    nodes.patroni1.postgres.accounts.replication: db1.yml:61
    nodes.patroni1.rest.listens: db1.yml:6
    nodes.patroni1.rest.announces: db1.yml:7
    nodes.patroni1.rest.login: db1.yml:8
    nodes.patroni2.cluster: db2.yml:2
    nodes.patroni2.name: db2.yml:3
    nodes.patroni2.postgres.listens: db2.yml:41
    nodes.patroni2.postgres.announces: db2.yml:42
    nodes.patroni2.postgres.hba: db2.yml:46
    nodes.patroni2.postgres.hba.0: db2.yml:47
    nodes.patroni2.postgres.hba.1: db2.yml:49
    nodes.patroni2.postgres.hba.2: db2.yml:50
    nodes.patroni2.postgres.hba.3: db2.yml:52
    nodes.patroni2.postgres.hba.4: db2.yml:53
    nodes.patroni2.postgres.hba.5: db2.yml:54
    nodes.patroni2.postgres.hba.6: db2.yml:56
    nodes.patroni2.postgres.sockets: db2.yml:45
    nodes.patroni2.watchdog: db2.yml:34
    nodes.patroni2.postgres.accounts: db2.yml:57
    nodes.patroni2.postgres.accounts.superuser: db2.yml:58
    nodes.patroni2.postgres.accounts.replication: db2.yml:61
    nodes.patroni2.rest.listens: db2.yml:6
    nodes.patroni2.rest.announces: db2.yml:7
    nodes.patroni2.rest.login: db2.yml:8
    nodes.patroni3.cluster: db3.yml:2
    nodes.patroni3.name: db3.yml:3
    nodes.patroni3.postgres.listens: db3.yml:41
    nodes.patroni3.postgres.announces: db3.yml:42
    nodes.patroni3.postgres.hba: db3.yml:46
    nodes.patroni3.postgres.hba.0: db3.yml:47
    nodes.patroni3.postgres.hba.1: db3.yml:49
    nodes.patroni3.postgres.hba.2: db3.yml:50
    nodes.patroni3.postgres.hba.3: db3.yml:52
    nodes.patroni3.postgres.hba.4: db3.yml:53
    nodes.patroni3.postgres.hba.5: db3.yml:54
    nodes.patroni3.postgres.hba.6: db3.yml:56
    nodes.patroni3.postgres.sockets: db3.yml:45
    nodes.patroni3.watchdog: db3.yml:34
    nodes.patroni3.postgres.accounts: db3.yml:57
    nodes.patroni3.postgres.accounts.superuser: db3.yml:58
    nodes.patroni3.postgres.accounts.replication: db3.yml:61
    nodes.patroni3.rest.listens: db3.yml:6
    nodes.patroni3.rest.announces: db3.yml:7
    nodes.patroni3.rest.login: db3.yml:8
    initdb: db1.yml:16
    haproxy:1: haproxy.cfg:2
    haproxy:2: haproxy.cfg:3
    haproxy:3: haproxy.cfg:5
    haproxy:4: haproxy.cfg:5
    haproxy:5: haproxy.cfg:6
    haproxy:6: haproxy.cfg:7
    haproxy:7: haproxy.cfg:8
    haproxy:8: haproxy.cfg:9
    haproxy:9: haproxy.cfg:10
    haproxy:10: haproxy.cfg:12
    haproxy:11: haproxy.cfg:12
    haproxy:12: haproxy.cfg:13
    haproxy:13: haproxy.cfg:14
    haproxy:14: haproxy.cfg:15
    haproxy:15: haproxy.cfg:16
    haproxy:16: haproxy.cfg:17
    haproxy:17: haproxy.cfg:18
    haproxy:18: haproxy.cfg:19
    haproxy:19: haproxy.cfg:21
    haproxy:20: haproxy.cfg:21
    haproxy:21: haproxy.cfg:22
    haproxy:22: haproxy.cfg:23
    haproxy:23: haproxy.cfg:24
    haproxy:24: haproxy.cfg:25
    haproxy:25: haproxy.cfg:26
    haproxy:26: haproxy.cfg:27
    haproxy:27: haproxy.cfg:28
    haproxy:28: haproxy.cfg:29
    haproxy:29: haproxy.cfg:1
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
hasResolvedNames: true
userOptions:
  config:
    - .
  hasReleasesOfFiles: true
  rtoMs: 45000
  rpoMs: 0
isWorstCase: true
isBuiltIn: true
departures: []
filesSay:
  warnings:
    - rule: slow-failover
      at: db1.yml:19
      lines:
        - db1.yml:19
        - db2.yml:19
        - db3.yml:19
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
      - db1.yml:21
      - db2.yml:21
      - db3.yml:21
    failsafe_mode:
      - db1.yml:25
      - db2.yml:25
      - db3.yml:25
    ttl:
      - db1.yml:19
      - db2.yml:19
      - db3.yml:19
    loop_wait:
      - db1.yml:20
      - db2.yml:20
      - db3.yml:20
    primary_start_timeout:
      - db1.yml:22
      - db2.yml:22
      - db3.yml:22
    synchronous_mode_strict:
      - db1.yml:24
      - db2.yml:24
      - db3.yml:24
    max_connections:
      - db1.yml:30
      - db2.yml:30
      - db3.yml:30
    max_slot_wal_keep_size:
      - db1.yml:31
      - db2.yml:31
      - db3.yml:31
    HAProxy inter:
      - haproxy.cfg:16
    HAProxy fastinter:
      - haproxy.cfg:16
    HAProxy downinter:
      - haproxy.cfg:16
    HAProxy rise:
      - haproxy.cfg:16
    HAProxy fall:
      - haproxy.cfg:16
    HAProxy timeout check:
      - haproxy.cfg:8
  timers:
    place: under bootstrap.dcs in db1.yml, db2.yml and db3.yml
    keys:
      postgresql.parameters.wal_sender_timeout:
        key: wal_sender_timeout
        place: under bootstrap.dcs.postgresql.parameters in db1.yml, db2.yml and db3.yml
    apply:
      - "Running clusters ignore bootstrap.dcs: use `patronictl edit-config`."
    dcsElectionMs: 2000
  untested:
    - text: "Frozen connections: we added `filter trace quiet`."
      detail: "HAProxy 2.8 to 3.1 can freeze new connections with shutdown-sessions,
        and we added `filter trace quiet` against that. To test your release,
        add `--running haproxy: X.Y.Z` to audit-answers.yaml."
      at:
        - haproxy.cfg:16
  accepted: []
placement:
  target: leader
  dcsLeader: same-host
failoverTimeout: 90s
