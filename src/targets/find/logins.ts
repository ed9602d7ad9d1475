import type pg from 'pg';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import type { Endpoint } from '../../core/http.js';
import { queryOnce } from '../../core/postgres.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { requirePassword } from '../../core/libpq/client.js';
import { passwordFor } from '../../core/libpq/connection.js';
import type { LibpqParameters } from '../../core/libpq/keywords.js';
import { isTlsFailure } from '../../core/libpq/transport.js';
import { tlsAttempts } from '../shared/dsn.js';
import { clientTlsOf, isChecked, type TlsNeed } from '../../core/libpq/tls-need.js';

/** A login; the password is absent where the server asks for none. */
export interface Login {
  user: string;
  password: string | undefined;
}

/** A login with its database. */
export interface Access extends Login {
  database: string;
  needsTls: TlsNeed;
}

const ANSWER_MS = 2000;

export const CERTIFICATE_HINT =
  'Nothing was sent to it. Name its CA with sslrootcert. With sslmode=verify-full, give a name in its certificate as ' +
  'the host of --via or --dsn.';

/** What one session through an address has seen. */
export interface Answer {
  inRecovery: boolean;
  isSuperuser: boolean;
  /** When it started, to a microsecond. A standby cluster and a restored backup have their source's system identifier. */
  server: string;
  role: string;
  database: string;
}

export function configOf({ host, port }: Endpoint, { user, database, password, needsTls }: Access): pg.ClientConfig {
  return {
    ...{ host, port, user, database },
    password: () => requirePassword(password),
    ssl: clientTlsOf(needsTls),
    connectionTimeoutMillis: ANSWER_MS,
    query_timeout: ANSWER_MS,
    application_name: 'patroni-chaos',
  };
}

/** Logs in once, and asks who answers. It needs no privilege. @throws the server's or the driver's error. */
export async function askPostgres(endpoint: Endpoint, access: Access): Promise<Answer> {
  const [answer] = await queryOnce<Answer>(
    configOf(endpoint, access),
    `SELECT pg_is_in_recovery() AS "inRecovery", current_setting('is_superuser') = 'on' AS "isSuperuser",
      extract(epoch FROM pg_postmaster_start_time())::text AS server, current_user AS role, current_database() AS database`,
  );
  if (!answer) throw new Error('an answer without a row');
  return answer;
}

/** The names by which the user knows these members, and which their certificates may have. */
export function listMemberNames(nodes: readonly Pick<StackNode, 'name' | 'ip' | 'hostNames'>[]): string[] {
  return nodes.flatMap(({ name, ip, hostNames = [] }) => [name, ...hostNames, ip]);
}

/**
 * The first login that the first member lets in as a superuser: the probes need one.
 * @throws EnvironmentError `LOGIN`
 */
export async function findAccess(
  members: readonly { node: StackNode; superusers: readonly Login[] }[],
  given: LibpqParameters = {},
  names = listMemberNames(members.map(({ node }) => node)),
): Promise<Access> {
  const { user, dbname: database = 'postgres' } = given;
  const known: Login[] = members.flatMap(({ superusers }) => superusers);
  const [member] = members;
  const port = member?.node.ports.get('postgres');
  const own = user && port ? [{ user, password: passwordFor({ user, database, parameters: given }, port) }] : [];
  let failure: unknown;
  const logins = own.length > 0 ? own : known;
  const attempts = tlsAttempts(given, names);
  for (const access of attempts.flatMap((needsTls) => logins.map((login) => ({ ...login, database, needsTls })))) {
    try {
      if (port && (await askPostgres(port, access)).isSuperuser) return access;
      failure = new Error(`${access.user} is not a superuser`);
    } catch (error) {
      // That a server has no TLS says less than why it refused a plain session.
      failure ??= error;
    }
  }
  const where = member?.node.name ?? '';
  throw new EnvironmentError(`cannot log in to PostgreSQL of ${where} as a superuser: ${messageOf(failure)}`, {
    code: 'LOGIN',
    hint:
      attempts.every(isChecked) && isTlsFailure(failure)
        ? CERTIFICATE_HINT
        : 'The probes need a superuser that may log in over TCP: --dsn postgresql://NAME@/postgres, with its password in ' +
          "PGPASSWORD or the password file. Pigsty's is dbuser_dba. With Crunchy's or Percona's operator, add postgres to " +
          'spec.users, and read the Secret CLUSTER-pguser-postgres.',
    cause: failure,
  });
}
