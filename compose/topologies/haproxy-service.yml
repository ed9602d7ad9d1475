# HAProxy without its ports, for other files to extend. An extended list of ports can only be added to, since `!override`
# needs Compose 2.24.4.
services:
  haproxy:
    image: patroni-chaos/haproxy:${PATRONI_CHAOS_TAG:-local}
    build:
      context: ../images
      target: haproxy
      args:
        SUITE: ${PATRONI_CHAOS_SUITE:-trixie}
    labels:
      patroni-chaos.project: patroni-chaos
      patroni-chaos.run: ${PATRONI_CHAOS_RUN:-manual}
      patroni-chaos.role: haproxy
    networks: [cluster]
    restart: 'no'
    stop_grace_period: 5s
    environment:
      CHAOS_HAPROXY_NODES: patroni1 patroni2 patroni3
      CHAOS_HAPROXY_RW_CHECK: ${PATRONI_CHAOS_HAPROXY_RW_CHECK:-OPTIONS /master}
      CHAOS_HAPROXY_RO_CHECK: ${PATRONI_CHAOS_HAPROXY_RO_CHECK:-OPTIONS /health}
      CHAOS_HAPROXY_INTER: ${PATRONI_CHAOS_HAPROXY_INTER:-3s}
      CHAOS_HAPROXY_FASTINTER: ${PATRONI_CHAOS_HAPROXY_FASTINTER:-1s}
      CHAOS_HAPROXY_DOWNINTER: ${PATRONI_CHAOS_HAPROXY_DOWNINTER:-3s}
      CHAOS_HAPROXY_FALL: ${PATRONI_CHAOS_HAPROXY_FALL:-3}
      CHAOS_HAPROXY_RW_RISE: ${PATRONI_CHAOS_HAPROXY_RW_RISE:-4}
      CHAOS_HAPROXY_RO_RISE: ${PATRONI_CHAOS_HAPROXY_RO_RISE:-2}
      CHAOS_HAPROXY_TIMEOUT_CHECK: ${PATRONI_CHAOS_HAPROXY_TIMEOUT_CHECK:-15s}
      CHAOS_HAPROXY_TIMEOUT_CONNECT: ${PATRONI_CHAOS_HAPROXY_TIMEOUT_CONNECT:-5s}
      CHAOS_HAPROXY_TIMEOUT_CLIENT: ${PATRONI_CHAOS_HAPROXY_TIMEOUT_CLIENT:-60m}
      CHAOS_HAPROXY_TIMEOUT_SERVER: ${PATRONI_CHAOS_HAPROXY_TIMEOUT_SERVER:-60m}
      CHAOS_HAPROXY_RETRIES: ${PATRONI_CHAOS_HAPROXY_RETRIES:-2}
      # "shutdown-sessions", or empty to omit the option.
      CHAOS_HAPROXY_ON_MARKED_DOWN: ${PATRONI_CHAOS_HAPROXY_ON_MARKED_DOWN-shutdown-sessions}
      CHAOS_HAPROXY_WORKAROUND: ${PATRONI_CHAOS_HAPROXY_WORKAROUND:-true}
