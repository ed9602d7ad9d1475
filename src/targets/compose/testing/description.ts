import type { ProjectDescription } from '../../../cluster/topology/project.js';

const member = (name: string) => ({ name, role: 'patroni' as const, ports: {} });
/** A project with two members and three etcd, in `shop.yml`. */
export const PROJECT: ProjectDescription = {
  ...{
    name: 'shop',
    file: '/shop/docker-compose.yml',
    options: '--compose shop.yml --allow-faults',
    user: 'postgres',
    database: 'postgres',
  },
  services: [
    member('db-a'),
    member('db-b'),
    ...['a', 'b', 'c'].map((name) => ({ ...member(name), role: 'etcd' as const })),
  ],
  routes: {
    libpq: {
      router: 'libpq',
      write: { port: 'postgres', targetSessionAttrs: 'read-write', loadBalanceHosts: 'disable' },
      read: { port: 'postgres', targetSessionAttrs: 'any', loadBalanceHosts: 'random' },
    },
  },
};
