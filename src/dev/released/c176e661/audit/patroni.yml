scope: demo
name: db1
etcd3:
  hosts: e1:2379,e2:2379,e3:2379
bootstrap:
  dcs:
    ttl: 20
    loop_wait: 2
    retry_timeout: 3
watchdog:
  mode: required
