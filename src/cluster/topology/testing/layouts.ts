import type { HbaRule, Layout, NodeLayout } from '../layout.js';

export const NODES = ['patroni1', 'patroni2', 'patroni3'];

export const ACCOUNTS = {
  superuser: { user: 'postgres', password: 1 },
  replication: { user: 'replicator', password: 2 },
};

/** A pg_hba that lets these hosts replicate, and those into the databases. */
export function hbaFor(replicas: string[], clients = ['loopback', ...NODES]): HbaRule[] {
  return [
    { type: 'host', databases: ['replication'], users: ['replicator'], from: replicas, method: 'password' },
    { type: 'host', databases: ['all'], users: ['all'], from: clients, method: 'password' },
  ];
}

/** A sound layout of three nodes, with changes to `all` of them or to one. */
export function layoutWith(changes: Record<string, NodeLayout> = {}): Layout {
  const sound = {
    accounts: ACCOUNTS,
    hba: hbaFor(['loopback', ...NODES]),
    usesSocket: false,
    usesSocketToReplicate: false,
  };
  const nodes = NODES.map((name): [string, NodeLayout] => {
    const [all, own] = [changes['all'], changes[name]];
    return [name, { ...all, ...own, postgres: { ...sound, ...all?.postgres, ...own?.postgres } }];
  });
  return { nodes: Object.fromEntries(nodes) };
}
