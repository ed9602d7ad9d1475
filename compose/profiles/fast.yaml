# For CI: the shortest settings that Patroni honours (its minimums: ttl 20, loop_wait 1, retry_timeout 3).
ttl: 20
loopWait: 1
retryTimeout: 3
maximumLagOnFailover: 1MB
primaryStartTimeout: 300
synchronousMode: false
synchronousModeStrict: false
synchronousNodeCount: 1
failsafeMode: false
etcdHeartbeatMs: 100
etcdElectionMs: 1000
haproxyRwCheck: OPTIONS /primary
# OPTIONS, not GET: HAProxy hangs up after the status line, and Patroni logs a stack trace for each body it cannot send.
haproxyRoCheck: OPTIONS /replica
haproxyInter: 1s
haproxyFastinter: 500ms
haproxyDowninter: 500ms
haproxyFall: 2
haproxyRwRise: 2
haproxyRoRise: 2
haproxyTimeoutCheck: 2s
haproxyTimeoutConnect: 2s
haproxyTimeoutClient: 60m
haproxyTimeoutServer: 60m
haproxyRetries: 2
haproxyOnMarkedDown: shutdown-sessions
pgbouncerServerConnectTimeout: 2
pgbouncerServerLoginRetry: 1
dataDisk: ''
