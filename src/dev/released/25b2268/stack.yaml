# Written by: patroni-chaos import --patroni patroni.yml --haproxy haproxy.cfg
# Run a scenario on it: npx patroni-chaos run leader-kill --stack THIS-FILE
# Its keys are those of `stack:` in a scenario. Change what you like.
# db1 is patroni1
# db2 is patroni2

topology: haproxy
profile: production
suite: trixie
nodes: 2
dcsNodes: 3
patroni:
  ttl: 40
  synchronous_mode: true
postgresql:
  wal_keep_size: 256MB
haproxy: |
  defaults
    mode tcp
    timeout connect 4s
    timeout client 30m
    timeout server 30m
  listen postgres_rw
    bind *:5000
    option httpchk GET /primary
    default-server inter 3s fall 3 rise 2
    server patroni1 patroni1:5432 check port 8008 resolvers docker init-addr none
    server patroni2 patroni2:5432 check port 8008 resolvers docker init-addr none
changes:
  - { at: not known, was: versions, why: "assumed: those of Debian's usual release; write suite or versions" }
  - { at: patroni.yml:1, was: scope, why: "left out: the stack has its own" }
  - { at: patroni.yml:2, was: name, why: "left out: the stack has its own" }
  - { at: patroni.yml:3, was: etcd3, why: "changed: the addresses of the containers" }
  - { at: haproxy.cfg:6, was: listen primary, why: "changed: the name by which the run finds it" }
  - { at: haproxy.cfg:10, was: server db1 db1:5432 check port 8008, why: "changed: the address of the container" }
  - { at: haproxy.cfg:11, was: server db2 db2:5432 check port 8008, why: "changed: the address of the container" }
