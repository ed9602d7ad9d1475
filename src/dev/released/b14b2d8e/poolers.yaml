# Written by: patroni-chaos import .
# Run a scenario on it: patroni-chaos run leader-kill --stack THIS-FILE
# Its keys are those of `stack:` in a scenario. Change what you like.
# db1 is patroni1
# db2 is patroni2
# db3 is patroni3

topology: haproxy
profile: production
suite: trixie
nodes: 3
dcsNodes: 3
settings:
  etcdHeartbeatMs: 100
  etcdElectionMs: 1000
  vipManagerInterval: 1000
patroni:
  ttl: 20
  loop_wait: 2
  retry_timeout: 9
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
  max_slot_wal_keep_size: 20GB
  wal_log_hints: on
tags:
  patroni1:
    nofailover: false
  patroni2:
    nofailover: false
  patroni3:
    nofailover: false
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
programs:
  - program: vip-manager
    host: patroni1
    file: |
      ip: vip1.twin
      netmask: 24
      interface: eth0
      trigger-key: /service/scope.twin/leader
      trigger-value: patroni1
      dcs-type: etcd
      dcs-endpoints: ["http://dcs1.twin:2379","http://dcs2.twin:2379","http://dcs3.twin:2379"]
  - program: vip-manager
    host: patroni2
    file: |
      ip: vip1.twin
      netmask: 24
      interface: eth0
      trigger-key: /service/scope.twin/leader
      trigger-value: patroni2
      dcs-type: etcd
      dcs-endpoints: ["http://dcs1.twin:2379","http://dcs2.twin:2379","http://dcs3.twin:2379"]
  - program: vip-manager
    host: patroni3
    file: |
      ip: vip1.twin
      netmask: 24
      interface: eth0
      trigger-key: /service/scope.twin/leader
      trigger-value: patroni3
      dcs-type: etcd
      dcs-endpoints: ["http://dcs1.twin:2379","http://dcs2.twin:2379","http://dcs3.twin:2379"]
  - program: pgbouncer
    host: patroni1
    file: |
      [databases]
      app = host=127.0.0.1 port=5432 dbname=app
      [pgbouncer]
      listen_addr = patroni1.twin,vip1.twin
      listen_port = 6432
      auth_type = scram-sha-256
      auth_file = /run/pgbouncer/userlist.txt
      pool_mode = transaction
  - program: pgbouncer
    host: patroni2
    file: |
      [databases]
      app = host=127.0.0.1 port=5432 dbname=app
      [pgbouncer]
      listen_addr = patroni2.twin,vip1.twin
      listen_port = 6432
      auth_type = scram-sha-256
      auth_file = /run/pgbouncer/userlist.txt
      pool_mode = transaction
  - program: pgbouncer
    host: patroni3
    file: |
      [databases]
      app = host=127.0.0.1 port=5432 dbname=app
      [pgbouncer]
      listen_addr = patroni3.twin,vip1.twin
      listen_port = 6432
      auth_type = scram-sha-256
      auth_file = /run/pgbouncer/userlist.txt
      pool_mode = transaction
changes:
  - { at: db1/patroni.yml:50, was: watchdog, why: "changed: an emulated device with safety_margin 5" }
  - { at: db2/patroni.yml:50, was: watchdog, why: "changed: an emulated device with safety_margin 5" }
  - { at: db3/patroni.yml:50, was: watchdog, why: "changed: an emulated device with safety_margin 5" }
  - { at: not known, was: etcd's heartbeat and election, why: "assumed: etcd's defaults, 100 ms and 1 s; --etcd FILE has yours" }
  - { at: not known, was: later edits of bootstrap.dcs, why: "assumed: none; --show-config FILE has what is in force" }
  - { at: not known, was: the release of vip-manager, why: "assumed: as 3.0.0, which keeps the address while the DCS has no leader; 5.0 gives it up, which defeats failsafe_mode unless dcs-type is patroni; --running names yours" }
  - { at: not known, was: number of nodes, why: "assumed: one for each file; give --patroni once for each node" }
  - { at: not known, was: versions, why: "assumed: yours behave as the twin's, which are Debian's; --running names yours" }
  - { at: not known, was: PgBouncer's hosts, why: "assumed: beside each node; --ssh finds them" }
  - { at: not known, was: PgBouncer's logins, why: "assumed: its files of users and rules admit the application's user with its password" }
  - { at: db1/patroni.yml:9, was: etcd3, why: "changed: the addresses of the containers", routine: true }
  - { at: db2/patroni.yml:9, was: etcd3, why: "changed: the addresses of the containers", routine: true }
  - { at: db3/patroni.yml:9, was: etcd3, why: "changed: the addresses of the containers", routine: true }
  - { at: db1/patroni.yml:30, was: postgresql.listen, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db1/patroni.yml:31, was: postgresql.connect_address, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db1/patroni.yml:32, was: postgresql.data_dir, why: "left out: the stack has its own", routine: true }
  - { at: db1/patroni.yml:33, was: postgresql.authentication, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db1/patroni.yml:41, was: unix_socket_directories, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db1/patroni.yml:42, was: postgresql.pg_hba, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db2/patroni.yml:30, was: postgresql.listen, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db2/patroni.yml:31, was: postgresql.connect_address, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db2/patroni.yml:32, was: postgresql.data_dir, why: "left out: the stack has its own", routine: true }
  - { at: db2/patroni.yml:33, was: postgresql.authentication, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db2/patroni.yml:41, was: unix_socket_directories, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db2/patroni.yml:42, was: postgresql.pg_hba, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db3/patroni.yml:30, was: postgresql.listen, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db3/patroni.yml:31, was: postgresql.connect_address, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db3/patroni.yml:32, was: postgresql.data_dir, why: "left out: the stack has its own", routine: true }
  - { at: db3/patroni.yml:33, was: postgresql.authentication, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db3/patroni.yml:41, was: unix_socket_directories, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db3/patroni.yml:42, was: postgresql.pg_hba, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db1/patroni.yml:1, was: scope, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db1/patroni.yml:2, was: name, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db1/patroni.yml:3, was: restapi, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db1/patroni.yml:27, was: bootstrap.initdb, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db2/patroni.yml:1, was: scope, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db2/patroni.yml:2, was: name, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db2/patroni.yml:3, was: restapi, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db2/patroni.yml:27, was: bootstrap.initdb, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db3/patroni.yml:1, was: scope, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db3/patroni.yml:2, was: name, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db3/patroni.yml:3, was: restapi, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: db3/patroni.yml:27, was: bootstrap.initdb, why: "changed: `layout` has it, with stand-ins", routine: true }
  - { at: pgbouncer.ini:2, was: shop, why: "changed: a name, address or path of the twin", routine: true }
  - { at: pgbouncer.ini:5, was: listen_addr, why: "changed: a name, address or path of the twin", routine: true }
  - { at: pgbouncer.ini:8, was: auth_file, why: "changed: a name, address or path of the twin", routine: true }
