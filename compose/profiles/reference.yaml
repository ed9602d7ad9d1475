# As `production`, with strict synchronous mode and failsafe mode. By hand, topology `reference` has this profile.
ttl: 30
loopWait: 10
retryTimeout: 10
maximumLagOnFailover: 1MB
primaryStartTimeout: 30
synchronousMode: true
synchronousModeStrict: true
synchronousNodeCount: 1
failsafeMode: true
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
pgbouncerHost: 127.0.0.1
pgbouncerPoolMode: session
keepalivedAdvertInt: 2
keepalivedCheckInterval: 2
keepalivedWeight: 2
basebackupMaxRate: 100MB/s
dataDisk: ''
