# The timers of Pigsty's preset `norm` (pigsty.io/docs/concept/ha/rto).
settings:
  ttl: 30
  loopWait: 5
  retryTimeout: 10
  primaryStartTimeout: 25
  haproxyInter: 2s
  haproxyFastinter: 1s
  haproxyDowninter: 2s
  haproxyRwRise: 3
  haproxyFall: 3
