import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { ConnectionOptions, PeerCertificate } from 'node:tls';
import type { Server } from './connection.js';
import type { Security } from './security.js';

/** The TLS options of one attempt to connect; undefined: without TLS. */
export type Transport = ConnectionOptions | undefined;

/** The transports of an sslmode, in the order in which libpq tries them. A Unix socket never has TLS. */
export function transportsOf({ sslmode, tls }: Security, { host, hostName = host }: Server): Transport[] {
  if (!tls || host.startsWith('/')) return [undefined];
  const secure: ConnectionOptions = {
    ...tls,
    ...(isIP(hostName) === 0 ? { servername: hostName } : {}),
    checkServerIdentity: (_host, peer) => (sslmode === 'verify-full' ? wrongName([hostName], peer) : undefined),
  };
  if (sslmode === 'allow') return [undefined, secure];
  return sslmode === 'prefer' ? [secure, undefined] : [secure];
}

/** The error for a certificate that has none of these names. */
export function wrongName(names: readonly string[], { raw, subjectaltname = '' }: PeerCertificate): Error | undefined {
  const certificate = new X509Certificate(raw);
  const forAddress = subjectaltname.includes('IP Address:') ? 'never' : 'always';
  // Unlike Node, libpq takes an address as the common name, and no wildcard for a part of a label.
  const match = (name: string): string | undefined =>
    isIP(name) === 0
      ? certificate.checkHost(name, { partialWildcards: false })
      : (certificate.checkIP(name) ?? certificate.checkHost(name, { subject: forAddress, wildcards: false }));
  if (names.some((name) => match(name) !== undefined)) return undefined;
  const message = `the server's certificate is for ${subjectaltname || certificate.subject}, not for ${names.join(' or ')}`;
  return Object.assign(new Error(message), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
}

/** Connects by the first transport. If TLS fails, or pg_hba.conf rejects that transport, connects by the second. */
export async function overEither<T>(
  transports: readonly Transport[],
  open: (tls: Transport) => Promise<T>,
): Promise<T> {
  try {
    return await open(transports[0]);
  } catch (error) {
    const { code } = error as { code?: unknown };
    if (transports.length < 2 || !(code === '28000' || isTlsFailure(error))) throw error;
    return open(transports[1]);
  }
}

/** Whether the server has no TLS, the handshake failed, or its certificate is not trusted. */
export function isTlsFailure(error: unknown): boolean {
  const { code = '', message = '' } = error as { code?: string; message?: string };
  return (
    /^ERR_(SSL|TLS)|^EPROTO$|^UNABLE_TO_|^INVALID_(CA|PURPOSE)|CERT|CRL/.test(code) || /SSL connection/.test(message)
  );
}
