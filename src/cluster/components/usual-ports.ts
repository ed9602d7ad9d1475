/** Where a program listens unless its settings say otherwise. */
export const USUAL_PORTS = {
  postgres: 5432,
  pgbouncer: 6432,
  haproxy: 5000,
  rest: 8008,
  etcd: 2379,
  etcdPeer: 2380,
  consul: 8500,
} as const;
