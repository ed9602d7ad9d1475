/** The SQL in a pgbouncer.ini. None of it runs in a twin: a statement of a known form is written anew. */

const HARMLESS = ['DISCARD ALL', 'DISCARD PLANS', 'DISCARD TEMP', 'DEALLOCATE ALL', 'RESET ALL', 'SELECT 1'];
/** The settings that decide whether a session can commit, and what its commit is worth. */
const DECISIVE =
  /^set (?:session )?(synchronous_commit|default_transaction_read_only)(?: to | ?= ?)'?(on|off|true|false|local|remote_write|remote_apply)'?$/;
const OTHER_SETTING = /^set (?:session )?(?!synchronous_commit|default_transaction_read_only)[\w.]+(?: to | ?=)/;

/** The twin's statements for the user's. Unless `isWhole`, one was left out whose effect is not known. */
export function equivalentSql(written: string): { sql: string; isWhole: boolean } {
  const statements = written.split(';').flatMap((one) => one.trim().toLowerCase().replaceAll(/\s+/g, ' ') || []);
  const equivalents = statements.map((statement) => {
    const [, name, value] = DECISIVE.exec(statement) ?? [];
    if (name !== undefined) return `SET ${name} = ${value}`;
    return HARMLESS.find((one) => one.toLowerCase() === statement) ?? (OTHER_SETTING.test(statement) ? '' : undefined);
  });
  const sql = equivalents.filter(Boolean).join('; ');
  return { sql: sql || (written === '' ? '' : 'SELECT 1'), isWhole: !equivalents.includes(undefined) };
}

/** PgBouncer sends the user's name as a parameter, so PostgreSQL refuses a query without one. */
export function equivalentAuthQuery(written: string): string {
  return `SELECT usename, passwd FROM pg_shadow WHERE usename = ${written.includes('$1') ? '$1' : 'current_user'}`;
}
