import { existsSync } from 'node:fs';
import { UsageError } from '../../../core/errors.js';
import { resolveConnection, withDefaults, type Connection } from '../../../core/libpq/connection.js';
import { formatConninfo, parseConninfo } from '../../../core/libpq/conninfo.js';
import { inHome } from '../../../core/libpq/files.js';
import { badSetting, without, type Environment, type LibpqParameters } from '../../../core/libpq/keywords.js';
import { requiresTls } from '../../../core/libpq/security.js';

/** The PostgreSQL that has the queue. */
export interface QueueAddress {
  /** As it was given, or as a worker gets it: without a password. */
  url: string;
  connection: Connection;
  /** Only for a server of our own, to which none of the user's settings apply. */
  ownPassword?: string;
}

const HINT = 'Example: --queue postgres://chaos@db.example.org/queue, with the password in PGPASSWORD or ~/.pgpass.';

/**
 * @throws UsageError `QUEUE_URL` for anything else, and for a URL with a password: `ps` would show it. And as
 * resolveConnection.
 */
export function parseQueueUrl(text: string, env: Environment = process.env): QueueAddress {
  const wrong = (message: string) => new UsageError(message, { code: 'QUEUE_URL', hint: HINT });
  const given = parseConninfo(text, '--queue', 'QUEUE_URL');
  if (given.password !== undefined || given.sslpassword !== undefined) {
    throw wrong('expected --queue without a password: every process list would show it');
  }
  const connection = resolveConnection(withRoots(given, env), env);
  const { parameters, hosts } = connection;
  if (hosts.length > 1 || !(parameters.host || parameters.hostaddr)) throw wrong('expected one host in --queue');
  if (/read-only|standby/.test(parameters.target_session_attrs ?? '')) {
    throw wrong('expected target_session_attrs for a server that takes writes in --queue');
  }
  // Nothing is measured on these sessions.
  if (env['PGOPTIONS']) parameters.options ??= env['PGOPTIONS'];
  return { url: text, connection };
}

/** Without a root certificate libpq refuses `verify-*`. Released URLs rely on the system's authorities there. */
function withRoots(given: LibpqParameters, env: Environment): LibpqParameters {
  const { sslmode, sslrootcert } = withDefaults(given, env);
  const hasRoot = sslrootcert !== undefined || existsSync(inHome(env, '.postgresql', 'root.crt'));
  return sslmode?.startsWith('verify-') && !hasRoot
    ? { ...given, sslmode: 'verify-full', sslrootcert: 'system' }
    : given;
}

/**
 * The URL for workers in a Swarm, which have neither the environment nor the files of this machine.
 * @throws UsageError `CONNECTION_SETTING` where they would connect with less protection.
 */
export function urlForSwarm({ connection: { user, database, parameters, security } }: QueueAddress): string {
  const others = without(parameters, 'service', 'passfile');
  const verifies = security.tls?.rejectUnauthorized && (others.sslrootcert || requiresTls(security.sslmode));
  if ((verifies && others.sslrootcert !== 'system') || others.sslcert || others.sslcrl) {
    throw badSetting(
      'the workers of --swarm cannot read the certificate files for --queue',
      'Use sslrootcert=system, or start `patroni-chaos worker` on each machine.',
    );
  }
  return formatConninfo({ ...others, user, dbname: database });
}

/**
 * Whether all workers share one host: only this machine reaches the queue, or it is where their engine is. `--workers`
 * starts it there, also on a remote engine.
 */
export function isForOneHost({ connection }: QueueAddress, engine: { host: string }): boolean {
  const [{ host }] = connection.hosts;
  return host === engine.host || host === 'localhost' || host === '::1' || /^(127\.|\/)/.test(host);
}
