# For published numbers: Patroni's defaults (30/10/10) behind slower checks of HAProxy and slower elections of etcd.
# docker-compose.yml has the same defaults, so a stack started by hand has this profile.
ttl: 30
loopWait: 10
retryTimeout: 10
maximumLagOnFailover: 1MB
primaryStartTimeout: 300
synchronousMode: false
synchronousModeStrict: false
synchronousNodeCount: 1
failsafeMode: false
etcdHeartbeatMs: 1000
etcdElectionMs: 5000
haproxyRwCheck: OPTIONS /master
haproxyRoCheck: OPTIONS /health
haproxyInter: 3s
haproxyFastinter: 1s
haproxyDowninter: 3s
haproxyFall: 3
haproxyRwRise: 4
haproxyRoRise: 2
haproxyTimeoutCheck: 15s
haproxyTimeoutConnect: 5s
haproxyTimeoutClient: 60m
haproxyTimeoutServer: 60m
haproxyRetries: 2
haproxyOnMarkedDown: shutdown-sessions
dataDisk: ''
