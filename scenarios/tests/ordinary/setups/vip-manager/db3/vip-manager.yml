interval: 1000
trigger-key: /service/billing/leader
trigger-value: db3
ip: 192.0.2.100
netmask: 24
interface: eth0
hosting-type: basic
dcs-type: etcd
dcs-endpoints:
  - http://192.0.2.21:2379
  - http://192.0.2.22:2379
  - http://192.0.2.23:2379
