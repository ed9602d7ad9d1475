import { isIP } from 'node:net';
import { createSecureContext, type ConnectionOptions, type SecureContext } from 'node:tls';
import type { Environment, LibpqParameters } from './keywords.js';
import { authoritiesOf, requiresTls } from './security.js';
import type { ClientTls, TlsNeed } from './tls-need.js';
import { wrongName } from './transport.js';

/**
 * The TLS of a login at a server with these names. It is verified if the login names a CA, or if it requires TLS and
 * the user has libpq's root.crt.
 * @throws UsageError `TLS_FILES`
 */
export function chooseTls(login: LibpqParameters, names: readonly string[], env: Environment = process.env): TlsNeed {
  if (!requiresTls(login.sslmode) && !login.sslrootcert) return true;
  const { ca, crl } = authoritiesOf(login, env);
  if (!ca) return true;
  return { ca, crl, ...(login.sslmode === 'verify-full' && { names: [...new Set(names)].filter(Boolean) }) };
}

/** By their CAs. Reading those of the system takes longer than a login. */
const contexts = new WeakMap<string[], SecureContext>();

/** The options for Node. */
export function applyCheck(tls: ClientTls): ConnectionOptions {
  if (!tls.check) return tls;
  const { ca, crl, names } = tls.check;
  const secureContext = contexts.get(ca) ?? createSecureContext({ ca, crl });
  contexts.set(ca, secureContext);
  const [only, other] = names ?? [];
  return {
    secureContext,
    rejectUnauthorized: true,
    ...(only !== undefined && other === undefined && isIP(only) === 0 && { servername: only }),
    checkServerIdentity: (_host, peer) => names && wrongName(names, peer),
  };
}
