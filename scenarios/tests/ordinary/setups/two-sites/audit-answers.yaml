--site east: 192.0.2.21
--site west: 192.0.2.22
# A third member of etcd runs beside the applications and their HAProxy.
--site apps: [192.0.2.23, haproxy]
