# A control plane and three nodes. `patroni-chaos lab up --kube` copies this file, and writes a .env beside the copy.
name: ${LAB_PROJECT}

x-node: &node
  image: ${LAB_IMAGE}
  labels: &labels
    patroni-chaos.project: patroni-chaos
    patroni-chaos.run: ${LAB_RUN}
  init: true
  # For containers in a container.
  cgroup: private
  cap_add: [SYS_ADMIN, NET_ADMIN, NET_RAW, SYS_PTRACE]
  security_opt: ['apparmor=unconfined', 'label=disable', 'seccomp=unconfined']
  tmpfs: ['/run:exec,suid,dev']
  volumes: [/var/lib/containerd, /var/lib/kubelet, /var/lib/volumes, 'keys:/etc/kubernetes']
  environment:
    ADDRESSES: ${LAB_CONTROL} ${LAB_NODE1} ${LAB_NODE2} ${LAB_NODE3}

services:
  control:
    <<: *node
    hostname: control
    networks: { lab: { ipv4_address: '${LAB_CONTROL}' } }
    ports: ['${LAB_API}:6443']
  node1: { <<: *node, hostname: node1, networks: { lab: { ipv4_address: '${LAB_NODE1}' } } }
  node2: { <<: *node, hostname: node2, networks: { lab: { ipv4_address: '${LAB_NODE2}' } } }
  node3: { <<: *node, hostname: node3, networks: { lab: { ipv4_address: '${LAB_NODE3}' } } }

networks:
  lab: { external: true, name: '${LAB_PROJECT}' }

volumes:
  keys: { labels: *labels }
