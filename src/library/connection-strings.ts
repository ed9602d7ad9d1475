import { isIPv6 } from 'node:net';
import type { Targets } from '../run/targets.js';
import type { RouteTarget } from '../workload/dial.js';
import type { ConnectionStrings, TestCluster } from './cluster.js';

/** The addresses and logins of the harness's own load, as URLs. */
export function connectionStringsOf(targets: Targets): ConnectionStrings & Pick<TestCluster, 'routes' | 'nodes'> {
  const nodes = Object.entries(targets.direct).map(
    ([name, node]) => [name, urlOf({ ...node, hosts: [node], targetSessionAttrs: 'any', isBalanced: false })] as const,
  );
  return {
    ...ofRoute(targets),
    routes: Object.fromEntries(targets.routes.map((route) => [route.name, ofRoute(route)])),
    nodes: Object.fromEntries(nodes),
  };
}

function ofRoute({ readWrite, readOnly }: Pick<Targets, 'readWrite' | 'readOnly'>): ConnectionStrings {
  return { connectionString: urlOf(readWrite), readOnlyConnectionString: urlOf(readOnly) };
}

function urlOf({ user, password = '', hosts, database, targetSessionAttrs, isBalanced, tls }: RouteTarget): string {
  const login = `${encodeURIComponent(user)}:${encodeURIComponent(password)}`;
  const addresses = hosts.map(({ host, port }) => `${isIPv6(host) ? `[${host}]` : host}:${port}`).join(',');
  const query = [
    ...(targetSessionAttrs === 'any' ? [] : [`target_session_attrs=${targetSessionAttrs}`]),
    ...(isBalanced ? ['load_balance_hosts=random'] : []),
    ...(tls ? ['sslmode=require'] : []),
  ].join('&');
  return `postgresql://${login}@${addresses}/${encodeURIComponent(database)}${query && `?${query}`}`;
}
