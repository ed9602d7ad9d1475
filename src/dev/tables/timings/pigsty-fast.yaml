# The timers of Pigsty's preset `fast` (pigsty.io/docs/concept/ha/rto).
settings:
  ttl: 20
  loopWait: 5
  retryTimeout: 5
  primaryStartTimeout: 15
  haproxyInter: 1s
  haproxyFastinter: 500ms
  haproxyDowninter: 1s
  haproxyRwRise: 3
  haproxyFall: 3
