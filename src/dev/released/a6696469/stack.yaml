topology: haproxy
suite: trixie
profile: production
settings:
  haproxyRwCheck: GET /primary
  haproxyRoCheck: GET /primary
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
  patroni2:
    nofailover: false
    nosync: false
  patroni3:
    nofailover: false
    nosync: false
nodes: 3
dcsNodes: 3
haproxy: |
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
watchdog:
  mode: required
  safetyMargin: 5
  bootTime: 20s
changes:
  - at: db1.yml:33
    was: watchdog
    why: "changed: an emulated device with safety_margin 5"
  - at: db2.yml:33
    was: watchdog
    why: "changed: an emulated device with safety_margin 5"
  - at: db3.yml:33
    was: watchdog
    why: "changed: an emulated device with safety_margin 5"
  - at: not known
    was: etcd's heartbeat and election
    why: "assumed: etcd's defaults, 100 ms and 1 s; --etcd FILE has yours"
  - at: not known
    was: later edits of bootstrap.dcs
    why: "assumed: none; --show-config FILE has what is in force"
  - at: not known
    was: versions
    why: "assumed: yours behave as the twin's, which are Debian's; --running names yours"
  - at: db1.yml:12
    was: etcd3
    why: "changed: the addresses of the containers"
    routine: true
  - at: db2.yml:12
    was: etcd3
    why: "changed: the addresses of the containers"
    routine: true
  - at: db3.yml:12
    was: etcd3
    why: "changed: the addresses of the containers"
    routine: true
  - at: db1.yml:41
    was: postgresql.listen
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db1.yml:42
    was: postgresql.connect_address
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db1.yml:43
    was: postgresql.data_dir
    why: "left out: the stack has its own"
    routine: true
  - at: db1.yml:45
    was: unix_socket_directories
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db1.yml:46
    was: postgresql.pg_hba
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db1.yml:57
    was: postgresql.authentication
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db2.yml:41
    was: postgresql.listen
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db2.yml:42
    was: postgresql.connect_address
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db2.yml:43
    was: postgresql.data_dir
    why: "left out: the stack has its own"
    routine: true
  - at: db2.yml:45
    was: unix_socket_directories
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db2.yml:46
    was: postgresql.pg_hba
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db2.yml:57
    was: postgresql.authentication
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db3.yml:41
    was: postgresql.listen
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db3.yml:42
    was: postgresql.connect_address
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db3.yml:43
    was: postgresql.data_dir
    why: "left out: the stack has its own"
    routine: true
  - at: db3.yml:45
    was: unix_socket_directories
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db3.yml:46
    was: postgresql.pg_hba
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db3.yml:57
    was: postgresql.authentication
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db1.yml:2
    was: scope
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db1.yml:3
    was: name
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db1.yml:5
    was: restapi
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db1.yml:16
    was: bootstrap.initdb
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db2.yml:2
    was: scope
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db2.yml:3
    was: name
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db2.yml:5
    was: restapi
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db2.yml:16
    was: bootstrap.initdb
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db3.yml:2
    was: scope
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db3.yml:3
    was: name
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db3.yml:5
    was: restapi
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: db3.yml:16
    was: bootstrap.initdb
    why: "changed: `layout` has it, with stand-ins"
    routine: true
  - at: haproxy.cfg:12
    was: listen writes
    why: "changed: the name by which the run finds it"
    routine: true
  - at: haproxy.cfg:17
    was: server db1
    why: "changed: the address of the container"
    routine: true
  - at: haproxy.cfg:18
    was: server db2
    why: "changed: the address of the container"
    routine: true
  - at: haproxy.cfg:19
    was: server db3
    why: "changed: the address of the container"
    routine: true
fresh: false
