import { all, replace, SECRET, type Change } from './sample.js';

const COMPOSE = `x-node: &node
  image: \${NODE_IMAGE:-own-database}
  user: postgres
  entrypoint: [patroni, /etc/node.yml]
services:
  dcs:
    image: \${ETCD_IMAGE:-coreos/etcd:v3.5.16}
    entrypoint: [etcd, --data-dir=/tmp/dcs, '--listen-client-urls=http://0.0.0.0:2379', '--advertise-client-urls=http://dcs:2379']
  pg-left:
    <<: *node
    volumes: [./left.yml:/etc/node.yml:ro]
  pg-right:
    <<: *node
    volumes: [./right.yml:/etc/node.yml:ro]
networks:
  default:
    internal: true
`;

const formatNode = (name: string): string => `scope: shop
name: ${name}
restapi:
  listen: 0.0.0.0:8008
  connect_address: pg-${name}:8008
etcd3:
  hosts: dcs:2379
bootstrap:
  initdb: [data-checksums]
  dcs:
    ttl: 30
    loop_wait: 2
    postgresql:
      use_pg_rewind: true
postgresql:
  listen: 0.0.0.0:5432
  connect_address: pg-${name}:5432
  data_dir: /var/lib/postgresql/shop
  bin_dir: /usr/lib/postgresql/17/bin
  pg_hba:
    - local all all trust
    - host all all all scram-sha-256
    - host replication copier all scram-sha-256
  authentication:
    superuser: { username: postgres, password: ${SECRET}-1 }
    replication: { username: copier, password: ${SECRET}-2 }
`;

/** A mistake whose fix changes a file that a running Patroni has to read again. */
export const OWN_REWIND = replace('  bin_dir:', '  use_pg_rewind: false\n$&');

/** The files of a Compose project with two nodes, whose members are named otherwise than their services. */
export function composeProject(change: Change = all()): Record<string, string> {
  const files = { 'compose.yaml': COMPOSE, 'left.yml': formatNode('left'), 'right.yml': formatNode('right') };
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [name, change(text, name)]));
}
