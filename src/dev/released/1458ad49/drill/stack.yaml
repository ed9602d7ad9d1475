# Stored by patroni-chaos 0.17.0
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
  options: --ssh db1,db2,db3 --ssh-config ssh_config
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
