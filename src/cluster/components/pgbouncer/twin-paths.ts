import { AUTHORITY_FILE, filesOf } from '../tls.js';

/** The stand-ins for paths and secrets in a twin's pgbouncer.ini. The import writes them, and the runner makes them real. */

/** PgBouncer's own. No PostgreSQL has its socket there. */
export const OWN_DIRECTORY = '/run/pgbouncer';
export const POSTGRES_SOCKETS = '/run/postgresql';
/** The twin's PostgreSQL always listens on 127.0.0.1, for the harness, but here only if it listens on all addresses. */
export const OTHER_LOOPBACK = '127.0.0.2';
export const PASSWORD_STAND_IN = 'twin-password';

const { cert, key } = filesOf('pgbouncer');

/** By the parameter that names each. */
export const TWIN_PATHS = {
  conffile: `${OWN_DIRECTORY}/pgbouncer.ini`,
  auth_file: `${OWN_DIRECTORY}/userlist.txt`,
  auth_hba_file: `${OWN_DIRECTORY}/hba.conf`,
  auth_ident_file: '/dev/null',
  // The container's log has the same lines.
  logfile: '/dev/null',
  pidfile: `${OWN_DIRECTORY}/pgbouncer.pid`,
  resolv_conf: '/etc/resolv.conf',
  unix_socket_dir: OWN_DIRECTORY,
  client_tls_ca_file: AUTHORITY_FILE,
  client_tls_cert_file: cert,
  client_tls_key_file: key,
  server_tls_ca_file: AUTHORITY_FILE,
  server_tls_cert_file: cert,
  server_tls_key_file: key,
} as const;
