import type { StackNode } from '../../cluster/components/cluster.js';
import type { ProjectDescription } from '../../cluster/topology/project.js';
import type { Logins } from './load-login.js';
import type { Access } from './logins.js';
import type { FoundRoutes } from './routes.js';
import { isSameRef } from '../../infra/remote/remote.js';
import type { FoundProject } from '../shared/target.js';

/** What a scenario's `stack.project` says of these nodes and routes. */
export function describeProject(
  { file, name, options }: Pick<ProjectDescription, 'file' | 'name' | 'options'>,
  { nodes, routes }: Pick<FoundRoutes, 'nodes' | 'routes'>,
  { user, database }: Access,
  superuser = user,
): ProjectDescription {
  const end = (targetSessionAttrs: 'any' | 'read-write', loadBalanceHosts: 'disable' | 'random') => {
    return { port: 'postgres', targetSessionAttrs, loadBalanceHosts };
  };
  const toMembers = { router: 'libpq' as const, write: end('read-write', 'disable'), read: end('any', 'random') };
  return {
    name,
    file,
    options,
    user,
    ...(superuser !== user && { superuser }),
    database,
    services: nodes.map(({ name: node, role, ports, ref }) => ({
      name: node,
      ...sharedHost(nodes.filter((other) => isSameRef(other.ref, ref))),
      role: role as ProjectDescription['services'][number]['role'],
      ports: Object.fromEntries([...ports].map(([key, { container }]) => [key, container])),
    })),
    routes: { ...routes, libpq: toMembers },
  };
}

export function credentialsOf({
  superuser,
  load,
  memberCheck,
  isByDefault,
}: Logins): Pick<FoundProject, 'credentials' | 'needsTls' | 'loadCheck' | 'lacksRole'> {
  return {
    credentials: { superuser: superuser.password ?? '', replication: '', rewind: '', app: load.password ?? '' },
    needsTls: superuser.needsTls,
    loadCheck: memberCheck,
    ...(isByDefault && { lacksRole: true }),
  };
}

/** A container with several programs is a host, named after the first of them: its member, if it has one. */
function sharedHost([first, second]: readonly StackNode[]): { host?: string } {
  return first && second ? { host: first.name } : {};
}
