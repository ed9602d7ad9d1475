# The cluster under test. To test your own configuration, replace this file:
#   patroni-chaos import FOLDER > stack.yaml
topology: haproxy
# These timers keep the tests short (ttl 20 s). They are too tight for production.
profile: fast
replication: sync
