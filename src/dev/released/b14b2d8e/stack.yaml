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
  keepalivedAdvertInt: 1
  keepalivedCheckInterval: 2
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
haproxy: |
  global
      maxconn 400

  defaults
      mode tcp
      timeout connect 3s
      timeout check 2s
      timeout client 1h
      timeout server 1h

  listen postgres_rw
      bind vip1.twin:5000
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
        - { host: dcs1, port: dcs }
        - { host: dcs2, port: dcs }
        - { host: dcs3, port: dcs }
      dcsClient: { api: 3, https: false, hasCertificate: false }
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
      dcsClient: { api: 3, https: false, hasCertificate: false }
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
      dcsClient: { api: 3, https: false, hasCertificate: false }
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
  - program: haproxy
    host: proxy1
  - program: haproxy
    host: proxy2
  - program: keepalived
    host: proxy1
    file: |
      global_defs {
        script_user root
      }
      vrrp_script chk {
        script check1
        interval 2
      }
      vrrp_instance PG {
        state BACKUP
        interface eth0
        virtual_router_id 51
        priority 110
        advert_int 1
        authentication {
          auth_type PASS
          auth_pass secret1
        }
        virtual_ipaddress {
          vip1.twin/24
        }
        track_script {
          chk
        }
      }
    checks:
      check1:
        asks:
          - kind: process
            name: haproxy
            port: 5000
        passesOn:
          - yes
  - program: keepalived
    host: proxy2
    file: |
      global_defs {
        script_user root
      }
      vrrp_script chk {
        script check1
        interval 2
      }
      vrrp_instance PG {
        state BACKUP
        interface eth0
        virtual_router_id 51
        priority 109
        advert_int 1
        authentication {
          auth_type PASS
          auth_pass secret1
        }
        virtual_ipaddress {
          vip1.twin/24
        }
        track_script {
          chk
        }
      }
    checks:
      check1:
        asks:
          - kind: process
            name: haproxy
            port: 5000
        passesOn:
          - yes
  - program: etcd
    host: dcs1
    file: |
      name: "member1"
      data-dir: "/var/lib/etcd/data"
      listen-peer-urls: "http://dcs1.twin:2380"
      initial-advertise-peer-urls: "http://dcs1.twin:2380"
      listen-client-urls: "http://dcs1.twin:2379"
      advertise-client-urls: "http://dcs1.twin:2379"
      initial-cluster: "member1=http://dcs1.twin:2380,member2=http://dcs2.twin:2380,member3=http://dcs3.twin:2380"
      initial-cluster-token: "token1"
  - program: etcd
    host: dcs2
    file: |
      name: "member2"
      data-dir: "/var/lib/etcd/data"
      listen-peer-urls: "http://dcs2.twin:2380"
      initial-advertise-peer-urls: "http://dcs2.twin:2380"
      listen-client-urls: "http://dcs2.twin:2379"
      advertise-client-urls: "http://dcs2.twin:2379"
      initial-cluster: "member1=http://dcs1.twin:2380,member2=http://dcs2.twin:2380,member3=http://dcs3.twin:2380"
      initial-cluster-token: "token1"
  - program: etcd
    host: dcs3
    file: |
      name: "member3"
      data-dir: "/var/lib/etcd/data"
      listen-peer-urls: "http://dcs3.twin:2380"
      initial-advertise-peer-urls: "http://dcs3.twin:2380"
      listen-client-urls: "http://dcs3.twin:2379"
      advertise-client-urls: "http://dcs3.twin:2379"
      initial-cluster: "member1=http://dcs1.twin:2380,member2=http://dcs2.twin:2380,member3=http://dcs3.twin:2380"
      initial-cluster-token: "token1"
changes:
  - { at: db1/patroni.yml:50, was: watchdog, why: "changed: an emulated device with safety_margin 5" }
  - { at: db2/patroni.yml:50, was: watchdog, why: "changed: an emulated device with safety_margin 5" }
  - { at: db3/patroni.yml:50, was: watchdog, why: "changed: an emulated device with safety_margin 5" }
  - { at: not known, was: later edits of bootstrap.dcs, why: "assumed: none; --show-config FILE has what is in force" }
  - { at: not known, was: hosts of keepalived, why: "assumed: its own, without a node; a member's name in a file's name or folder says otherwise" }
  - { at: not known, was: hosts of HAProxy, why: "assumed: each host that can have the virtual IP, with the same file" }
  - { at: not known, was: net.ipv4.ip_nonlocal_bind, why: "assumed: 1, without which HAProxy does not start on a host that lacks the address" }
  - { at: not known, was: versions, why: "assumed: yours behave as the twin's, which are Debian's; --running names yours" }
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
  - { at: keepalived.conf:5, was: script, why: "changed: a script of the twin asks the same", routine: true }
  - { at: haproxy.cfg:9, was: listen writes, why: "changed: the name by which the run finds it", routine: true }
  - { at: haproxy.cfg:10, was: bind :5000, why: "changed: the address of the container", routine: true }
  - { at: haproxy.cfg:14, was: server db1, why: "changed: the address of the container", routine: true }
  - { at: haproxy.cfg:15, was: server db2, why: "changed: the address of the container", routine: true }
  - { at: haproxy.cfg:16, was: server db3, why: "changed: the address of the container", routine: true }
