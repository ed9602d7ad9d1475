# Used together with docker-compose.yml. Gives each PostgreSQL its own disk in memory, which can be filled without harm
# to others. The disk is empty after its container was stopped: such a node comes back by a base backup.
x-disk: &disk
  driver_opts:
    type: tmpfs
    device: tmpfs
    o: size=${PATRONI_CHAOS_DATA_DISK:-512m},mode=1777

volumes:
  patroni1: *disk
  patroni2: *disk
  patroni3: *disk
