# Read after docker-compose.yml: the containers join a network that exists, in the place of a bridge of their own.
networks:
  # `!override`, since nothing of the bridge may stay beside `external`. Needs Compose 2.24.4.
  cluster: !override
    external: true
    name: ${PATRONI_CHAOS_OVERLAY}
