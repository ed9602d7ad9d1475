/** Where a program listens unless its settings say otherwise. */
export const USUAL_PORTS = { postgres: 5432, pgbouncer: 6432, haproxy: 5000 } as const;
