name: lead-returns
title: db1 is the leader again
tags: []
stack:
  topology: haproxy
  suite: trixie
  profile: production
  settings:
    ttl: 20
    loopWait: 2
    retryTimeout: 5
    maximumLagOnFailover: 1048576
    maximumLagOnSyncnode: -1
    primaryStartTimeout: 300
    synchronousMode: false
    synchronousModeStrict: false
    synchronousNodeCount: 1
    failsafeMode: false
    haproxyRwCheck: OPTIONS /primary
    haproxyRoCheck: OPTIONS /replica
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
  changes:
    - at: db1:/etc/haproxy/haproxy.cfg:7
      was: maxconn 400
      why: in force, but the bounds of a failover do not consider it
      kind: equivalent
    - at: db1:/etc/haproxy/haproxy.cfg:16
      was: maxconn 150
      why: in force, but the bounds of a failover do not consider it
      kind: equivalent
    - at: db1:/etc/haproxy/haproxy.cfg:25
      was: filter trace
      why: in force, but the bounds of a failover do not consider it
      kind: equivalent
    - at: db1:/etc/haproxy/haproxy.cfg:29
      was: balance roundrobin
      why: in force, but the bounds of a failover do not consider it
      kind: equivalent
    - at: db1:/etc/haproxy/haproxy.cfg:35
      was: filter trace
      why: in force, but the bounds of a failover do not consider it
      kind: equivalent
    - at: GET /config
      was: postgresql
      why: in force, but the bounds of a failover do not consider it
      kind: equivalent
  project:
    name: staging
    file: ""
    hosts:
      - db1
      - db2
      - db3
    options: --ssh db1,db2,db3 --ssh-config
      ssh_config
    identity:
      systemId: "7728964446351999145"
      places:
        - 192.168.224.11
        - 192.168.224.12
        - 192.168.224.13
    leader: db1
    services:
      - name: db1
        role: patroni
        host: db1
        ports:
          rest: 8008
          postgres: 5432
      - name: db2
        role: patroni
        host: db2
        ports:
          rest: 8008
          postgres: 5432
      - name: db3
        role: patroni
        host: db3
        ports:
          rest: 8008
          postgres: 5432
      - name: db1-etcd
        role: etcd
        host: db1
        ports:
          client: 2379
      - name: db2-etcd
        role: etcd
        host: db2
        ports:
          client: 2379
      - name: db3-etcd
        role: etcd
        host: db3
        ports:
          client: 2379
      - name: db1-haproxy
        role: haproxy
        host: db1
        ports:
          readWrite: 5000
          readOnly: 5001
      - name: db2-haproxy
        role: haproxy
        host: db2
        ports:
          readWrite: 5000
          readOnly: 5001
      - name: db3-haproxy
        role: haproxy
        host: db3
        ports:
          readWrite: 5000
          readOnly: 5001
    routes:
      haproxy:
        router: address
        service: db1-haproxy
        standbys:
          - db2-haproxy
          - db3-haproxy
        write:
          port: readWrite
          targetSessionAttrs: any
          loadBalanceHosts: disable
        read:
          port: readOnly
          targetSessionAttrs: any
          loadBalanceHosts: disable
      libpq:
        router: libpq
        write:
          port: postgres
          targetSessionAttrs: read-write
          loadBalanceHosts: disable
        read:
          port: postgres
          targetSessionAttrs: any
          loadBalanceHosts: random
    user: postgres
    database: postgres
    commits:
      skipping: []
      unread: []
  fresh: false
load:
  writesPerSecond: 20
  readsPerSecond: 10
  writers: 4
  readers: 4
  connectTimeout: 2s
  statementTimeout: 30s
  backoff:
    initial: 100ms
    max: 1s
steady: 2500ms
after: 1s
recoveryTimeout: 15s
steps:
  - lead: db1
    timeout: 50000ms
rounds: 1
expect:
  leader: any
  writeOutage: any
  readOutage: any
  lostWrites: 0
  staleWrites: 0
  misroutes: 0
  readsOnPrimary: ">= 0"
  twoHolders: < 1s
  timeline: any
adaptiveLoad: true
filesSay:
  warnings:
    - rule: no-rewind
      lines: []
      text: "use_pg_rewind is off: an old leader that crashed may not stream again
        before `patronictl reinit`, a new copy of all data"
      remedy: "The fix: `use_pg_rewind: true` under postgresql. What it needs: pg_hba
        lets the rewind user, or else the superuser, log in from each node to
        the database postgres of the others. A rewind user of your own exists,
        and may execute the functions that pg_rewind calls. wal_log_hints or
        data checksums are on, and so is full_page_writes. What it costs:
        pg_rewind discards the writes that only the old leader has, so you
        cannot rescue them by hand. See docs/reference/rules.md#no-rewind."
      fix:
        changes:
          - "Set `use_pg_rewind: true` under postgresql in Patroni's dynamic
            configuration."
        edits:
          - of: dynamic
            path:
              - postgresql
              - use_pg_rewind
            value: true
        checkFirst: []
        caveats:
          - pg_hba lets the rewind user, or else the superuser, log in from each
            node to the database postgres of the others.
          - A rewind user of your own exists, and may execute the functions that
            pg_rewind calls.
          - wal_log_hints or data checksums are on, and so is full_page_writes.
        cost: pg_rewind discards the writes that only the old leader has, so you cannot
          rescue them by hand.
        set: []
        needsEdit: true
        apply:
          - Change a running cluster with `patronictl edit-config`.
        manual: docs/reference/rules.md#no-rewind
      symptoms:
        - harm: stuck
      logged:
        source: wal_log_hints|forked off current database system timeline|not in this
          server's history
        flags: ""
      isGuess: true
  doubts: []
  settingLines: {}
  timers:
    place: in Patroni's dynamic configuration
    keys:
      postgresql.parameters.wal_sender_timeout:
        key: wal_sender_timeout
        place: under postgresql.parameters in Patroni's dynamic configuration
    apply:
      - Change a running cluster with `patronictl edit-config`.
    dcsElectionMs: 2000
  untested: []
  accepted: []
