import { existsSync, statSync } from 'node:fs';
import { createSecureContext, rootCertificates, type SecureContext, type SecureContextOptions } from 'node:tls';
import { messageOf, UsageError } from '../errors.js';
import { oneOf } from '../nearest.js';
import { inHome, readLibpqFile } from './files.js';
import { badSetting, TLS_VERSIONS, type Environment, type LibpqParameters } from './keywords.js';

const AUTH_METHODS = ['password', 'md5', 'gss', 'sspi', 'scram-sha-256', 'oauth', 'none'];
/** The authorities of Debian, Red Hat, SUSE, and of macOS and Alpine. */
const SYSTEM_ROOTS = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/** What a server has to prove, and how the connection is protected. */
export interface Security {
  sslmode: string;
  /** Absent where TLS is never used. `rejectUnauthorized`: there is a root certificate to verify with. */
  tls?: { secureContext: SecureContext; rejectUnauthorized: boolean };
  isDirectTls?: boolean;
  channelBinding?: string;
  /** The methods that the server may ask for; absent: all. */
  authMethods?: readonly string[];
}

/** Whether an sslmode forbids a connection without TLS. */
export function requiresTls(sslmode = ''): boolean {
  return sslmode === 'require' || sslmode.startsWith('verify-');
}

/** Reads the certificates, and checks the settings against each other. @throws UsageError */
export function securityOf(parameters: LibpqParameters, env: Environment): Security {
  const isSystem = parameters.sslrootcert === 'system';
  const { sslmode = isSystem ? 'verify-full' : 'prefer', channel_binding: channelBinding = 'prefer' } = parameters;
  const isDirectTls = parameters.sslnegotiation === 'direct';
  const tooWeak = (setting: string, wanted: string) =>
    badSetting(`expected sslmode ${wanted} with ${setting}, got ${sslmode}`);
  if (isSystem && sslmode !== 'verify-full') throw tooWeak('sslrootcert=system', 'verify-full');
  if (isDirectTls && !requiresTls(sslmode)) throw tooWeak('sslnegotiation=direct', 'require or stricter');
  const isSocket = !parameters.hostaddr && parameters.host?.split(',').every((host) => host.startsWith('/'));
  return {
    sslmode,
    isDirectTls,
    channelBinding,
    ...(sslmode === 'disable' || isSocket ? {} : { tls: tlsOf({ ...parameters, sslmode }, env) }),
    ...(parameters.require_auth ? { authMethods: authMethodsOf(parameters.require_auth) } : {}),
  };
}

function authMethodsOf(list: string): string[] {
  const words = list.split(',');
  const sign = list.startsWith('!') ? '!' : '';
  const named = AUTH_METHODS.filter((method) => words.includes(sign + method));
  if (named.length !== words.length) {
    const expected = `a list of ${oneOf(AUTH_METHODS)}, each once, and all or none of them after !`;
    throw badSetting(`expected require_auth (PGREQUIREAUTH) as ${expected}`);
  }
  return sign ? AUTH_METHODS.filter((method) => !named.includes(method)) : named;
}

function tlsOf(parameters: LibpqParameters, env: Environment): NonNullable<Security['tls']> {
  const minVersion = TLS_VERSIONS.find((one) => one === parameters.ssl_min_protocol_version) ?? 'TLSv1.2';
  const maxVersion = TLS_VERSIONS.find((one) => one === parameters.ssl_max_protocol_version) ?? 'TLSv1.3';
  if (minVersion > maxVersion) {
    throw badSetting(`expected ssl_max_protocol_version of at least ${minVersion}, got ${maxVersion}`);
  }
  const files = { ...authoritiesOf(parameters, env), ...clientCertificateOf(parameters, env) };
  try {
    const secureContext = createSecureContext({ ...files, minVersion, maxVersion });
    return { secureContext, rejectUnauthorized: files.ca !== undefined };
  } catch (error) {
    throw badFile(`cannot use sslcert, sslkey or sslcrl: ${messageOf(error)}`, 'An encrypted key needs sslpassword.');
  }
}

/** In every mode, libpq verifies the server if there is a root certificate. */
export function authoritiesOf(
  { sslmode, sslrootcert, sslcrl }: LibpqParameters,
  env: Environment,
): { ca?: string[]; crl?: string[] } {
  const root = sslrootcert ?? inHome(env, '.postgresql', 'root.crt');
  const crl = sslcrl ?? inHome(env, '.postgresql', 'root.crl');
  if (existsSync(root) || (sslrootcert && requiresTls(sslmode))) {
    const ca = root === 'system' ? systemRoots(env) : readPem(root, 'CERTIFICATE');
    return { ca, ...(sslcrl || existsSync(crl) ? { crl: readPem(crl, 'CRL') } : {}) };
  }
  if (!sslcrl && !sslmode?.startsWith('verify-')) return {};
  throw badFile(
    'expected a root certificate to verify the server with, found none',
    'Name it with PGSSLROOTCERT (or PGSSLROOTCERT=system), or put it into ~/.postgresql/root.crt.',
  );
}

function systemRoots({ SSL_CERT_FILE: named, NODE_EXTRA_CA_CERTS: extra }: Environment): string[] {
  const path = named || SYSTEM_ROOTS.find((one) => existsSync(one));
  return [...(path ? readPem(path, 'CERTIFICATE') : rootCertificates), ...(extra ? readPem(extra, 'CERTIFICATE') : [])];
}

function clientCertificateOf(parameters: LibpqParameters, env: Environment): SecureContextOptions {
  const { sslcert, sslkey, sslcertmode, sslpassword: passphrase } = parameters;
  const certPath = sslcert ?? inHome(env, '.postgresql', 'postgresql.crt');
  const keyPath = sslkey ?? inHome(env, '.postgresql', 'postgresql.key');
  if (sslcertmode === 'disable' || !(sslcert || sslkey || existsSync(certPath))) return {};
  const cert = readPem(certPath, 'CERTIFICATE').join('\n');
  const key = readPem(keyPath, 'KEY').join('\n');
  const { mode, uid } = statSync(keyPath);
  // A key of root may be readable by its group.
  if ((mode & (uid === 0 ? 0o037 : 0o077)) !== 0) {
    throw badFile(`expected a private key, but others have access to ${keyPath}`, `chmod 600 ${keyPath}`);
  }
  return { cert, key, passphrase };
}

/** At least one block: for an empty `ca` Node would trust its own authorities. It reads one CRL of each string. */
function readPem(path: string, kind: 'CERTIFICATE' | 'CRL' | 'KEY'): string[] {
  const block = new RegExp(`-----BEGIN [\\w ]*${kind}-----.*?-----END [\\w ]*-----`, 'gs');
  const blocks = readLibpqFile(path, 'TLS_FILES').match(block);
  if (blocks) return blocks;
  throw badFile(`${path}:1:1: expected a ${kind} in PEM format, found none`, 'Such a file has a line -----BEGIN ….');
}

function badFile(message: string, hint: string): UsageError {
  return new UsageError(message, { code: 'TLS_FILES', hint });
}
