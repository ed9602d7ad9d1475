import type { Setting } from '../settings-table.js';
import { LOAD_DATABASES, optionsOf, parameterOf, type PgbouncerConfig } from './config-file.js';
import { PGBOUNCER_SETTINGS } from './settings.js';

/** Stands for "no limit" where the bounds of a failover need one. */
const LONG_TIMEOUT_S = 3600;

/** The rows of the settings table as they hold for the load. A value that PgBouncer refuses counts as the default. */
export function settingsInFile({ statements, write }: PgbouncerConfig): {
  pgbouncerPoolMode: 'session' | 'transaction' | 'statement';
  pgbouncerServerConnectTimeout: number;
  pgbouncerServerLoginRetry: number;
  pgbouncerQueryWaitTimeout: number;
} {
  const user = statements.findLast(({ section, name }) => section === 'users' && name === LOAD_DATABASES.write);
  const ofUser = new Map(optionsOf(user?.value ?? '').options);
  const valueOf = (name: string): string | undefined =>
    ofUser.get(name) ?? write?.options.get(name) ?? parameterOf(statements, name)?.value;
  const secondsOf = ({ nativeName, defaultValue }: Setting): number =>
    Number(/^\d*\.?\d+$/.exec(valueOf(nativeName) ?? '')?.[0] ?? defaultValue);
  const { pgbouncerPoolMode: mode, ...rows } = PGBOUNCER_SETTINGS;
  return {
    pgbouncerPoolMode: mode.schema.safeParse(valueOf(mode.nativeName)?.toLowerCase()).data ?? 'session',
    pgbouncerServerConnectTimeout: secondsOf(rows.pgbouncerServerConnectTimeout) || LONG_TIMEOUT_S,
    pgbouncerServerLoginRetry: secondsOf(rows.pgbouncerServerLoginRetry),
    pgbouncerQueryWaitTimeout: secondsOf(rows.pgbouncerQueryWaitTimeout),
  };
}

/** Whether PgBouncer refuses a client without TLS. */
export function demandsTls({ statements }: PgbouncerConfig): boolean {
  return /^(require|verify-)/i.test(parameterOf(statements, 'client_tls_sslmode')?.value ?? '');
}

/** Whether it refuses a PostgreSQL without TLS. */
export function demandsServerTls({ statements }: PgbouncerConfig): boolean {
  return /^(require|verify-)/i.test(parameterOf(statements, 'server_tls_sslmode')?.value ?? '');
}
