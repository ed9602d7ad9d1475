name: short-cut
title: The leader loses its network for 3 s
act: >
  Nothing: clients wait, and go on. If the leader was demoted, retry_timeout is
  probably below 9 s (docs/reference/timings.md#recommended-timers).
description: >
  The leader is cut off from everything for 3 s, as when a switch restarts. The
  leader has to stay. TCP doubles its wait after each lost packet, so clients
  notice the end of the cut late.
reference: retry_timeout in Patroni's docs/dynamic_configuration.rst
tags:
  - leader
  - network
  - acceptance
acceptance:
  needs: []
  decides: []
  order: 60
  hits: the leader's network, 3 s
stack:
  topology: haproxy
  suite: trixie
  profile: production
  settings:
    haproxyRwCheck: OPTIONS /
    haproxyRoCheck: OPTIONS /
    haproxyInter: 3s
    haproxyFastinter: 3s
    haproxyDowninter: 3s
    haproxyFall: 3
    haproxyRwRise: 2
    haproxyRoRise: 2
    haproxyTimeoutCheck: 5s
    haproxyTimeoutConnect: 4s
    haproxyTimeoutClient: 30m
    haproxyTimeoutServer: 30m
    haproxyRetries: 2
    haproxyOnMarkedDown: shutdown-sessions
    etcdHeartbeatMs: 100
    etcdElectionMs: 1000
    ttl: 30
    loopWait: 10
    retryTimeout: 10
    maximumLagOnFailover: 1048576
    maximumLagOnSyncnode: -1
    primaryStartTimeout: 300
    synchronousMode: false
    synchronousModeStrict: false
    synchronousNodeCount: 1
    failsafeMode: false
  patroni:
    check_timeline: false
    postgresql:
      use_pg_rewind: true
      use_slots: true
  postgresql:
    max_connections: 100
  nodes: 3
  dcsNodes: 3
  haproxy: >
    global
        maxconn 200

    defaults
        mode tcp
        retries 2
        timeout client 30m
        timeout connect 4s
        timeout server 30m
        timeout check 5s

    listen stats
        mode http
        bind *:7000
        stats enable
        stats uri /

    listen postgres_rw
        bind *:5000
        option httpchk
        http-check expect status 200
        default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions
        server patroni1 patroni1:5432 maxconn 100 check port 8008 resolvers docker init-addr none
        server patroni2 patroni2:5432 maxconn 100 check port 8008 resolvers docker init-addr none
        server patroni3 patroni3:5432 maxconn 100 check port 8008 resolvers docker init-addr none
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
                - replication
              users:
                - replicator
              from:
                - all
              method: password
            - type: host
              databases:
                - all
              users:
                - all
              from:
                - all
              method: password
          hbaFrom: file
          usesSocket: false
          usesSocketToReplicate: false
        watchdog:
          mode: automatic
          safetyMargin: 5
        unit:
          restart: on-failure
          restartDelayMs: 1000
          killMode: process
          stopTimeoutMs: 90000
      patroni2:
        dcs:
          - host: dcs1
            port: dcs
          - host: dcs2
            port: dcs
          - host: dcs3
            port: dcs
        rest: {}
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
                - replication
              users:
                - replicator
              from:
                - all
              method: password
            - type: host
              databases:
                - all
              users:
                - all
              from:
                - all
              method: password
          hbaFrom: file
          usesSocket: false
          usesSocketToReplicate: false
        watchdog:
          mode: automatic
          safetyMargin: 5
      patroni3:
        dcs:
          - host: dcs1
            port: dcs
          - host: dcs2
            port: dcs
          - host: dcs3
            port: dcs
        rest: {}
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
                - replication
              users:
                - replicator
              from:
                - all
              method: password
            - type: host
              databases:
                - all
              users:
                - all
              from:
                - all
              method: password
          hbaFrom: file
          usesSocket: false
          usesSocketToReplicate: false
        watchdog:
          mode: automatic
          safetyMargin: 5
    initdb:
      checksums: true
  programs:
    - program: haproxy
      host: proxy1
  changes:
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
      was: watchdog device
      why: "assumed: none exists on the hosts; in the mode automatic, Patroni uses one
        if it does"
      kind: premise
    - at: not known
      was: the other nodes' files
      why: "assumed: the same, but for addresses, tags and recovery_conf"
      kind: premise
      option: --patroni FILE for each node
    - at: not known
      was: versions
      why: "assumed: yours behave as the twin's"
      kind: premise
      option: --running patroni=VERSION
    - at: patroni.yml:8
      was: etcd3
      why: "changed: the addresses of the containers"
      kind: stand-in
      routine: true
    - at: patroni.yml:24
      was: postgresql.listen
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: patroni.yml:25
      was: postgresql.connect_address
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: patroni.yml:26
      was: postgresql.data_dir
      why: "left out: the stack has its own"
      kind: stand-in
      routine: true
    - at: patroni.yml:27
      was: postgresql.pg_hba
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: patroni.yml:31
      was: postgresql.authentication
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: patroni.yml:1
      was: scope
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: patroni.yml:2
      was: name
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: patroni.yml:4
      was: restapi
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: patroni.yml:19
      was: bootstrap.initdb
      why: "changed: `layout` has it, with stand-ins"
      kind: stand-in
      routine: true
    - at: patroni.yml:19
      was: bootstrap.initdb.encoding
      why: "left out: locale and encoding"
      kind: data
      routine: true
    - at: haproxy.cfg:18
      was: listen postgres
      why: "changed: the name by which the run finds it"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:23
      was: server db1
      why: "changed: the address of the container"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:24
      was: server db2
      why: "changed: the address of the container"
      kind: stand-in
      routine: true
    - at: haproxy.cfg:25
      was: server db3
      why: "changed: the address of the container"
      kind: stand-in
      routine: true
    - at: short-cut.yaml:15
      was: 'stack.settings: {"retryTimeout":9}'
      why: "left out: your configuration decides, and not the scenario"
      kind: equivalent
  clusterName: postgres
  nodeNames:
    patroni1: db1
    patroni2: db2
    patroni3: db3
  fresh: false
  file: haproxy-one-port/
  places:
    dcsNodes: patroni.yml:9
    sharedHosts: patroni.yml:9
    nodes.patroni1.dcs: patroni.yml:9
    nodes.patroni2.dcs: patroni.yml:9
    nodes.patroni3.dcs: patroni.yml:9
    nodes.patroni1.cluster: patroni.yml:1
    nodes.patroni1.name: patroni.yml:2
    nodes.patroni1.postgres.listens: patroni.yml:24
    nodes.patroni1.postgres.announces: patroni.yml:25
    nodes.patroni1.postgres.hba: patroni.yml:27
    nodes.patroni1.postgres.hba.0: patroni.yml:28
    nodes.patroni1.postgres.hba.1: patroni.yml:29
    nodes.patroni1.postgres.hba.2: patroni.yml:30
    nodes.patroni1.postgres.accounts: patroni.yml:31
    nodes.patroni1.postgres.accounts.superuser: patroni.yml:32
    nodes.patroni1.postgres.accounts.replication: patroni.yml:35
    nodes.patroni1.rest.listens: patroni.yml:5
    nodes.patroni1.rest.announces: patroni.yml:6
    nodes.patroni1.unit.restart: patroni.service:9
    nodes.patroni1.unit.restartDelayMs: patroni.service:10
    nodes.patroni1.unit.killMode: patroni.service:8
    nodes.patroni1.unit.stopTimeoutMs: patroni.service:7
    nodes.patroni2.postgres.hba: patroni.yml:27
    nodes.patroni2.postgres.hba.0: patroni.yml:28
    nodes.patroni2.postgres.hba.1: patroni.yml:29
    nodes.patroni2.postgres.hba.2: patroni.yml:30
    nodes.patroni2.postgres.accounts: patroni.yml:31
    nodes.patroni2.postgres.accounts.superuser: patroni.yml:32
    nodes.patroni2.postgres.accounts.replication: patroni.yml:35
    nodes.patroni3.postgres.hba: patroni.yml:27
    nodes.patroni3.postgres.hba.0: patroni.yml:28
    nodes.patroni3.postgres.hba.1: patroni.yml:29
    nodes.patroni3.postgres.hba.2: patroni.yml:30
    nodes.patroni3.postgres.accounts: patroni.yml:31
    nodes.patroni3.postgres.accounts.superuser: patroni.yml:32
    nodes.patroni3.postgres.accounts.replication: patroni.yml:35
    initdb: patroni.yml:19
    haproxy:1: haproxy.cfg:1
    haproxy:2: haproxy.cfg:2
    haproxy:3: haproxy.cfg:4
    haproxy:4: haproxy.cfg:4
    haproxy:5: haproxy.cfg:5
    haproxy:6: haproxy.cfg:6
    haproxy:7: haproxy.cfg:7
    haproxy:8: haproxy.cfg:8
    haproxy:9: haproxy.cfg:9
    haproxy:10: haproxy.cfg:10
    haproxy:11: haproxy.cfg:12
    haproxy:12: haproxy.cfg:12
    haproxy:13: haproxy.cfg:13
    haproxy:14: haproxy.cfg:14
    haproxy:15: haproxy.cfg:15
    haproxy:16: haproxy.cfg:16
    haproxy:17: haproxy.cfg:18
    haproxy:18: haproxy.cfg:18
    haproxy:19: haproxy.cfg:19
    haproxy:20: haproxy.cfg:20
    haproxy:21: haproxy.cfg:21
    haproxy:22: haproxy.cfg:22
    haproxy:23: haproxy.cfg:23
    haproxy:24: haproxy.cfg:24
    haproxy:25: haproxy.cfg:25
    haproxy:26: haproxy.cfg:1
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
  - fault: partition
    target: leader
    from: everyone
    direction: both
    action: drop
    ports: []
    hold: 3s
    wholeHost: true
  - heal: all
  - wait: 5s
rounds: 1
expect:
  leader: stays
  writeOutage: < 10s
  readOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readsOnPrimary: 0
  twoHolders: < 1s
  timeline: same
adaptiveLoad: true
hasBuiltInLimit: true
hasMemberNames: true
userOptions:
  config:
    - .
  hasReleasesOfFiles: true
  rtoMs: 45000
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
          port: 5000
      to: leader
    assumedHaproxy: "HAProxy 2.8 to 3.1 can freeze new connections with
      shutdown-sessions, which the test cluster prevents with `filter trace
      quiet`. To test your release, add `--running haproxy: X.Y.Z` to
      audit-answers.yaml."
  warnings: []
  doubts: []
  settingLines:
    retry_timeout:
      - patroni.yml:15
    ttl:
      - patroni.yml:13
    loop_wait:
      - patroni.yml:14
    maximum_lag_on_failover:
      - patroni.yml:16
    HAProxy inter:
      - haproxy.cfg:22
    HAProxy fastinter:
      - haproxy.cfg:22
    HAProxy downinter:
      - haproxy.cfg:22
    HAProxy rise:
      - haproxy.cfg:22
    HAProxy fall:
      - haproxy.cfg:22
    HAProxy timeout check:
      - haproxy.cfg:10
  timers:
    place: under bootstrap.dcs in patroni.yml
    keys:
      postgresql.parameters.wal_sender_timeout:
        key: wal_sender_timeout
        place: under bootstrap.dcs.postgresql.parameters in patroni.yml
    apply:
      - "Running clusters ignore bootstrap.dcs: use `patronictl edit-config`."
    dcsElectionMs: 2000
  untested:
    - rule: no-failsafe
      text: "failsafe_mode is off: without its DCS, a healthy leader stops taking
        writes."
      at:
        - patroni.yml:12
      isOfPass: true
      risk:
        text: Writes then stay down until that is repaired, which misses your RTO.
        fix:
          changes:
            - "Set `failsafe_mode: true` under bootstrap.dcs in patroni.yml."
          edits:
            - of: dynamic
              path:
                - failsafe_mode
              value: true
          checkFirst: []
          caveats:
            - "Failsafe mode needs Patroni 3.0 or later, and every node must be
              able to call the others' REST API: with the same login, and from
              an address in any `restapi.allowlist`."
          cost: For `ttl` after an outage of the DCS, a switchover takes as long as a
            failover.
          set:
            - failsafe_mode=on
          apply:
            - "Running clusters ignore bootstrap.dcs: use `patronictl
              edit-config`."
          manual: docs/reference/rules.md#no-failsafe
        command: patroni-chaos run etcd-quorum-loss --config . --rto 45s
  accepted: []
failoverTimeout: 90s
