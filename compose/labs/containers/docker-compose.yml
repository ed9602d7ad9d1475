# Three hosts with systemd and Docker. `patroni-chaos lab up` copies this file, and writes a .env beside the copy.
name: ${LAB_PROJECT}

x-host: &host
  image: ${LAB_IMAGE}
  labels:
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${LAB_RUN}
  # For systemd, and for containers in a container.
  cgroup: private
  cap_add: [SYS_ADMIN, NET_ADMIN, NET_RAW, SYS_PTRACE]
  security_opt: ['apparmor=unconfined', 'label=disable', 'seccomp=unconfined']
  tmpfs: ['/run:exec,mode=755', /run/lock]
  volumes: [/var/lib/docker]
  tty: true
  # `systemctl reboot` ends the container, and this starts it again.
  restart: unless-stopped
  extra_hosts: ['db1:${LAB_DB1}', 'db2:${LAB_DB2}', 'db3:${LAB_DB3}']

services:
  db1: { <<: *host, hostname: db1, networks: { lab: { ipv4_address: '${LAB_DB1}' } } }
  db2: { <<: *host, hostname: db2, networks: { lab: { ipv4_address: '${LAB_DB2}' } } }
  db3: { <<: *host, hostname: db3, networks: { lab: { ipv4_address: '${LAB_DB3}' } } }

networks:
  lab: { external: true, name: '${LAB_PROJECT}' }
