import { isIPv6 } from 'node:net';
import { resolve } from 'node:path';
import { UsageError } from '../../core/errors.js';
import { writeNow } from '../../core/output.js';
import type { Targets } from '../../run/load/targets.js';
import type { RouteTarget } from '../../scenario/workload/dial.js';
import type { ConnectionOptions, Connections, TestCluster } from './cluster.js';

/** The addresses and logins of the harness's own load. A stack's authority is written to `directory`. */
export function connectionStringsOf(
  targets: Targets,
  directory: string,
): Connections & Pick<TestCluster, 'routes' | 'nodes'> {
  const authority = targets.readWrite.tls?.ca;
  const file = resolve(directory, 'ca.crt');
  if (typeof authority === 'string') writeNow(file, authority);
  const ssl = authority ? `sslmode=verify-full&sslrootcert=${encodeURIComponent(file)}` : 'sslmode=require';
  const nodes = Object.entries(targets.direct).map(
    ([name, node]) =>
      [name, urlOf({ ...node, hosts: [node], targetSessionAttrs: 'any', isBalanced: false }, ssl)] as const,
  );
  return Object.assign(ofRoute(targets, ssl), {
    routes: Object.fromEntries(targets.routes.map((route) => [route.name, ofRoute(route, ssl)])),
    nodes: Object.fromEntries(nodes),
  });
}

function ofRoute({ readWrite, readOnly }: Pick<Targets, 'readWrite' | 'readOnly'>, ssl: string): Connections {
  return Object.assign(listParts(readWrite), {
    readOnly: listParts(readOnly),
    connectionString: urlOf(readWrite, ssl),
    readOnlyConnectionString: urlOf(readOnly, ssl),
  });
}

/** With several hosts, `host` and `port` throw when they are read. A spread or a printout leaves them out. */
function listParts({ hosts, user, password = '', database }: RouteTarget): ConnectionOptions {
  const [only, ...others] = hosts;
  const login = { user, password, database };
  if (only && others.length === 0) return { host: only.host, port: only.port, ...login };
  const get = (): never => {
    throw new UsageError('this route has several hosts, and so no single host and port: use its connection string', {
      code: 'SEVERAL_HOSTS',
    });
  };
  return Object.defineProperties(login, { host: { get }, port: { get } }) as ConnectionOptions;
}

function urlOf(
  { user, password = '', hosts, database, targetSessionAttrs, isBalanced, tls }: RouteTarget,
  ssl: string,
): string {
  const login = `${encodeURIComponent(user)}:${encodeURIComponent(password)}`;
  const addresses = hosts.map(({ host, port }) => `${isIPv6(host) ? `[${host}]` : host}:${port}`).join(',');
  const query = [
    ...(targetSessionAttrs === 'any' ? [] : [`target_session_attrs=${targetSessionAttrs}`]),
    ...(isBalanced ? ['load_balance_hosts=random'] : []),
    ...(tls ? [ssl] : []),
  ].join('&');
  return `postgresql://${login}@${addresses}/${encodeURIComponent(database)}${query && `?${query}`}`;
}
