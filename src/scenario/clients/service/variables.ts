import { formatEndpoint, type RouteEndpoint } from '../../../core/route-endpoint.js';
import type { ServiceKeys } from './schema.js';
import { listVariables } from './template.js';

export type Variables = Readonly<Record<string, string | undefined>>;

/** How a service reaches the write endpoint of its route. */
export interface Login extends Pick<RouteEndpoint, 'hosts' | 'targetSessionAttrs'> {
  user: string;
  password: string;
  database: string;
  /** Never `prefer`, which lib/pq refuses and node-postgres takes for `require`. */
  sslmode: 'disable' | 'require';
  sslrootcert?: string | undefined;
}

/** The names of the variables that every service gets which the harness starts. */
const DATABASE_VARIABLE: RegExp =
  /^((JDBC_)?DATABASE_URL|PG(HOST|PORT|USER|PASSWORD|DATABASE|SSLMODE|TARGETSESSIONATTRS))$/;

/** With these, libpq would go to another server than PGHOST, or refuse ours. */
const OF_ANOTHER_SERVER = /^PG(HOSTADDR|SERVICE|SSL|REQUIRE|CHANNELBINDING|GSS)/;

/** A login in the three forms that frameworks read. */
export function buildDatabaseVariables(login: Login): Record<string, string> {
  const { hosts, user, password, database, sslmode, sslrootcert, targetSessionAttrs } = login;
  const place = `${hosts.map(formatEndpoint).join(',')}/${encodeURIComponent(database)}`;
  const needsPrimary = targetSessionAttrs !== 'any';
  const ofLibpq = formatQuery({ sslmode, sslrootcert, target_session_attrs: needsPrimary && targetSessionAttrs });
  const ofJdbc = formatQuery({ user, password, sslmode, sslrootcert, targetServerType: needsPrimary && 'primary' });
  return {
    DATABASE_URL: `postgresql://${encodeURIComponent(user)}:${encodeURIComponent(password)}@${place}?${ofLibpq}`,
    JDBC_DATABASE_URL: `jdbc:postgresql://${place}?${ofJdbc}`,
    PGHOST: hosts.map(({ host }) => host).join(','),
    PGPORT: hosts.map(({ port }) => port).join(','),
    PGUSER: user,
    PGPASSWORD: password,
    PGDATABASE: database,
    PGSSLMODE: sslmode,
    PGTARGETSESSIONATTRS: targetSessionAttrs,
    ...(sslrootcert !== undefined && { PGSSLROOTCERT: sslrootcert }),
  };
}

/** The names of the variables that a service's keys take from the user's environment. */
export function listUsersVariables({ url, headers, body, env }: ServiceKeys): string[] {
  return [
    ...listVariables([url, headers, body]),
    ...listVariables(env).filter((name) => !DATABASE_VARIABLE.test(name)),
  ];
}

/** The user's variables that a command inherits. */
export function selectInherited(variables: Variables): Variables {
  return Object.fromEntries(Object.entries(variables).filter(([name]) => !OF_ANOTHER_SERVER.test(name)));
}

function formatQuery(parameters: Record<string, string | false | undefined>): string {
  return Object.entries(parameters)
    .flatMap(([name, value]) => (value ? `${name}=${encodeURIComponent(value)}` : []))
    .join('&');
}
