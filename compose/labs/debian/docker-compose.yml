# Three hosts with systemd. `patroni-chaos lab up` copies this file, and writes the variables into a .env beside the copy.
name: ${LAB_PROJECT}

x-host: &host
  image: ${LAB_IMAGE}
  labels:
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${LAB_RUN}
  # systemd mounts its own cgroup tree, which takes SYS_ADMIN, and which AppArmor and SELinux forbid.
  cgroup: private
  cap_add: [SYS_ADMIN, NET_ADMIN, NET_RAW]
  security_opt: ['apparmor=unconfined', 'label=disable']
  tmpfs: ['/run:exec,mode=755', /run/lock]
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
