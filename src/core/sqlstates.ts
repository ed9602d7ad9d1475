/** SQLSTATEs of PostgreSQL (docs, appendix A). */

/** read_only_sql_transaction: the node is in recovery. */
export const READ_ONLY = '25006';
/** cannot_connect_now: the server is starting up, shutting down or in recovery mode. */
export const CANNOT_CONNECT_NOW = '57P03';

/**
 * Whether PostgreSQL answered that it is shutting down: its sessions have ended, and it accepts none until it is
 * started again. In its last state (postmaster.c, PM_WAIT_DEAD_END) it does not even refuse them.
 */
export function saysItShutsDown({ code, message = '' }: { code?: string; message?: string }): boolean {
  return code === CANNOT_CONNECT_NOW && message.includes('shutting down');
}

/** invalid_password. */
const INVALID_PASSWORD = '28P01';
/** protocol_violation. PgBouncer has no other code for most of its errors (src/objects.c, disconnect_client). */
export const PROTOCOL_VIOLATION = '08P01';

/** Whether PostgreSQL, or the PgBouncer in front of it, does not know this user with this password. */
export function refusesPassword({ code, message = '' }: { code?: string; message?: string }): boolean {
  if (code === PROTOCOL_VIOLATION) return /authentication failed|no such user/i.test(message);
  return code === INVALID_PASSWORD;
}

/** Whether an error is of the class invalid_authorization_specification. No further attempt changes that answer. */
export function isRefusedLogin(error: unknown): boolean {
  return error instanceof Error && 'code' in error && /^28\w{3}$/.test(String(error.code));
}

/** The same refusals as PostgreSQL logs them (src/backend/libpq/auth.c, utils/init/miscinit.c). */
export const LOGIN_REFUSED =
  /authentication failed for user|no pg_hba\.conf entry|pg_hba\.conf rejects|role "[^"]*" (?:does not exist|is not permitted to log in)/;
