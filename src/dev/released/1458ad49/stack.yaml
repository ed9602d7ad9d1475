# Written by: patroni-chaos import .
# Run a scenario on it: patroni-chaos run leader-kill --config THIS-FILE
# Its keys are those of `stack:` in a scenario. Change what you like.
# It copies your settings, so it can hold secrets, although passwords and commands are left out.

clusterName: shop
nodeNames:
  patroni1: db1
  patroni2: db2
  patroni3: db3
topology: haproxy
profile: production
suite: trixie
settings:
  etcdHeartbeatMs: 100
  etcdElectionMs: 1000
nodes: 3
patroni:
  ttl: 20
  loop_wait: 2
  retry_timeout: 6
  maximum_lag_on_failover: 1048576
  maximum_lag_on_syncnode: -1
  primary_start_timeout: 0
  synchronous_mode: true
  synchronous_mode_strict: true
  synchronous_node_count: 1
  failsafe_mode: true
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
        listens: [ all ]
        announces: { host: patroni1, port: postgres }
        hba:
          - { type: local, databases: [ all ], users: [ all ], method: peer }
          - { type: host, databases: [ all ], users: [ all ], from: [ loopback ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ loopback ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ patroni1 ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ patroni2 ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ patroni3 ], method: password }
          - { type: host, databases: [ all ], users: [ all ], from: [ patroni1, patroni2, patroni3 ], method: password }
        hbaFrom: file
        usesSocket: false
        usesSocketToReplicate: false
        sockets: own-directory
        accounts:
          superuser: { user: postgres, password: 1 }
          replication: { user: replicator, password: 2 }
      rest:
        listens: [ all ]
        announces: { host: patroni1, port: rest }
        login: { user: user1, password: 3 }
      watchdog: { mode: required, safetyMargin: 5 }
    patroni2:
      dcs:
        - { host: dcs1, port: dcs }
        - { host: dcs2, port: dcs }
        - { host: dcs3, port: dcs }
      postgres:
        listens: [ all ]
        announces: { host: patroni2, port: postgres }
        hba:
          - { type: local, databases: [ all ], users: [ all ], method: peer }
          - { type: host, databases: [ all ], users: [ all ], from: [ loopback ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ loopback ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ patroni1 ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ patroni2 ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ patroni3 ], method: password }
          - { type: host, databases: [ all ], users: [ all ], from: [ patroni1, patroni2, patroni3 ], method: password }
        hbaFrom: file
        usesSocket: false
        usesSocketToReplicate: false
        sockets: own-directory
        accounts:
          superuser: { user: postgres, password: 1 }
          replication: { user: replicator, password: 2 }
      rest:
        listens: [ all ]
        announces: { host: patroni2, port: rest }
        login: { user: user1, password: 3 }
      watchdog: { mode: required, safetyMargin: 5 }
    patroni3:
      dcs:
        - { host: dcs1, port: dcs }
        - { host: dcs2, port: dcs }
        - { host: dcs3, port: dcs }
      postgres:
        listens: [ all ]
        announces: { host: patroni3, port: postgres }
        hba:
          - { type: local, databases: [ all ], users: [ all ], method: peer }
          - { type: host, databases: [ all ], users: [ all ], from: [ loopback ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ loopback ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ patroni1 ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ patroni2 ], method: password }
          - { type: host, databases: [ replication ], users: [ replicator ], from: [ patroni3 ], method: password }
          - { type: host, databases: [ all ], users: [ all ], from: [ patroni1, patroni2, patroni3 ], method: password }
        hbaFrom: file
        usesSocket: false
        usesSocketToReplicate: false
        sockets: own-directory
        accounts:
          superuser: { user: postgres, password: 1 }
          replication: { user: replicator, password: 2 }
      rest:
        listens: [ all ]
        announces: { host: patroni3, port: rest }
        login: { user: user1, password: 3 }
      watchdog: { mode: required, safetyMargin: 5 }
  initdb: { checksums: true }
  proxies:
    haproxy: { count: 1, isRestarted: true, restartDelayMs: 2000 }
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

  listen postgres_ro
      bind *:5001
      balance roundrobin
      option httpchk GET /replica?lag=16MB
      http-check expect status 200
      default-server inter 1s fall 3 rise 2 maxconn 150 on-marked-down shutdown-sessions
      server patroni1 patroni1:5432 check port 8008 resolvers docker init-addr none
      server patroni2 patroni2:5432 check port 8008 resolvers docker init-addr none
      server patroni3 patroni3:5432 check port 8008 resolvers docker init-addr none
dcsNodes: 3
programs:
  - program: haproxy
    host: proxy1
changes:
  - { at: db1.yml:33, was: watchdog, why: "changed: an emulated device with safety_margin 5", kind: stand-in }
  - { at: db2.yml:33, was: watchdog, why: "changed: an emulated device with safety_margin 5", kind: stand-in }
  - { at: db3.yml:33, was: watchdog, why: "changed: an emulated device with safety_margin 5", kind: stand-in }
  - { at: not known, was: etcd's heartbeat and election, why: "assumed: etcd's defaults, 100 ms and 1 s", kind: premise, option: --etcd FILE }
  - { at: not known, was: later edits of bootstrap.dcs, why: "assumed: none", kind: premise, option: --show-config FILE }
  - { at: not known, was: versions, why: "assumed: yours behave as the twin's", kind: premise, option: --running patroni=VERSION }
  - { at: db1.yml:12, was: etcd3, why: "changed: the addresses of the containers", kind: stand-in, routine: true }
  - { at: db2.yml:12, was: etcd3, why: "changed: the addresses of the containers", kind: stand-in, routine: true }
  - { at: db3.yml:12, was: etcd3, why: "changed: the addresses of the containers", kind: stand-in, routine: true }
  - { at: db1.yml:41, was: postgresql.listen, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db1.yml:42, was: postgresql.connect_address, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db1.yml:43, was: postgresql.data_dir, why: "left out: the stack has its own", kind: stand-in, routine: true }
  - { at: db1.yml:45, was: unix_socket_directories, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db1.yml:46, was: postgresql.pg_hba, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db1.yml:57, was: postgresql.authentication, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db2.yml:41, was: postgresql.listen, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db2.yml:42, was: postgresql.connect_address, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db2.yml:43, was: postgresql.data_dir, why: "left out: the stack has its own", kind: stand-in, routine: true }
  - { at: db2.yml:45, was: unix_socket_directories, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db2.yml:46, was: postgresql.pg_hba, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db2.yml:57, was: postgresql.authentication, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db3.yml:41, was: postgresql.listen, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db3.yml:42, was: postgresql.connect_address, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db3.yml:43, was: postgresql.data_dir, why: "left out: the stack has its own", kind: stand-in, routine: true }
  - { at: db3.yml:45, was: unix_socket_directories, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db3.yml:46, was: postgresql.pg_hba, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db3.yml:57, was: postgresql.authentication, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db1.yml:2, was: scope, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db1.yml:3, was: name, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db1.yml:5, was: restapi, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db1.yml:16, was: bootstrap.initdb, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db2.yml:2, was: scope, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db2.yml:3, was: name, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db2.yml:5, was: restapi, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db2.yml:16, was: bootstrap.initdb, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db3.yml:2, was: scope, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db3.yml:3, was: name, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db3.yml:5, was: restapi, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: db3.yml:16, was: bootstrap.initdb, why: "changed: `layout` has it, with stand-ins", kind: stand-in, routine: true }
  - { at: haproxy.cfg:12, was: listen writes, why: "changed: the name by which the run finds it", kind: stand-in, routine: true }
  - { at: haproxy.cfg:17, was: server db1, why: "changed: the address of the container", kind: stand-in, routine: true }
  - { at: haproxy.cfg:18, was: server db2, why: "changed: the address of the container", kind: stand-in, routine: true }
  - { at: haproxy.cfg:19, was: server db3, why: "changed: the address of the container", kind: stand-in, routine: true }
  - { at: haproxy.cfg:21, was: listen reads, why: "changed: the name by which the run finds it", kind: stand-in, routine: true }
  - { at: haproxy.cfg:27, was: server db1, why: "changed: the address of the container", kind: stand-in, routine: true }
  - { at: haproxy.cfg:28, was: server db2, why: "changed: the address of the container", kind: stand-in, routine: true }
  - { at: haproxy.cfg:29, was: server db3, why: "changed: the address of the container", kind: stand-in, routine: true }
