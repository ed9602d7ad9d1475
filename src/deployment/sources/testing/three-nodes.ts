/** Replaces a text in the files whose names begin with `file`. */
export type Replacement = [file: string, from: string | RegExp, to: string];

const node = (n: number): string => `scope: shop
name: db${n}
restapi:
  listen: 0.0.0.0:8008
  connect_address: 192.0.2.1${n}:8008
etcd3:
  hosts: 192.0.2.21:2379,192.0.2.22:2379,192.0.2.23:2379
bootstrap:
  dcs: { ttl: 30 }
  initdb: [data-checksums]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: 192.0.2.1${n}:5432
  data_dir: /srv/data
  authentication:
    superuser: { username: admin, password: CANARYa }
    replication: { username: repl, password: CANARYb }
  parameters: { unix_socket_directories: /run }
  pg_hba:
    - host all all all md5
`;

const HAPROXY = `listen writes
  mode tcp
  bind :5000
  option httpchk GET /primary
  default-server inter 1s
${[1, 2, 3].map((n) => `  server db${n} 192.0.2.1${n}:5432 check port 8008\n`).join('')}`;

export const ONE_FILE: Replacement[] = [
  ['db2', /.*/s, ''],
  ['db3', /.*/s, ''],
];

/** The files of a cluster, changed. An empty one is left out. */
export function threeNodes(...replacements: readonly Replacement[]): Record<string, string> {
  const files = {
    'db1.yml': node(1),
    'db2.yml': node(2),
    'db3.yml': node(3),
    'h.cfg': HAPROXY,
    'e.env': '',
    'p.ini': '',
  };
  const changed = Object.entries(files).map(([name, text]): [string, string] => [
    name,
    replacements.reduce(
      (before, [file, from, to]) => (name.startsWith(file) ? before.replace(from, to) : before),
      text,
    ),
  ]);
  return Object.fromEntries(changed.filter(([, text]) => text !== ''));
}
