import { closeSync, openSync, readSync } from 'node:fs';
import { EnvironmentError, messageOf, UsageError } from '../../../core/errors.js';
import { getOnce, type Endpoint, type HttpEndpoint, type HttpTls } from '../../../core/http.js';
import { decodeUrlPart } from '../../../core/url-part.js';
import { isSince } from './versions.js';
import { formatEndpoint } from '../../../core/route-endpoint.js';

/** How to reach the REST API of a cluster that is not ours; the names are those of curl. */
export interface RestOptions {
  /** Files in PEM. */
  cacert?: string | undefined;
  cert?: string | undefined;
  key?: string | undefined;
  /** Accept any certificate of the server. */
  insecure?: boolean | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

const MAX_PEM_MIB = 4;
const EXAMPLE = 'Example: https://node1:PORT, with the port of restapi.listen in patroni.yml.';

/**
 * The endpoint of a URL such as `https://node1:8008`. User and password come from the URL, or from Patroni's own
 * variables PATRONI_RESTAPI_USERNAME and PATRONI_RESTAPI_PASSWORD.
 * @throws UsageError `REST_URL`, `REST_CERTIFICATE`, or as decodeUrlPart.
 */
export function restEndpoint(text: string, options: RestOptions = {}, env: Environment = process.env): HttpEndpoint {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (!url || !/^https?:$/.test(url.protocol) || url.hostname === '') {
    const shown = text.replace(/(password\s*=).*/is, '$1…').replace(/^(\w+:\/\/)?.*@/s, '$1');
    throw new UsageError(`expected the URL of a Patroni REST API, got ${shown}`, { code: 'REST_URL', hint: EXAMPLE });
  }
  const isSecure = url.protocol === 'https:';
  const user = decodeUrlPart(url.username) || env['PATRONI_RESTAPI_USERNAME'];
  const password = decodeUrlPart(url.password) || env['PATRONI_RESTAPI_PASSWORD'];
  const login = Buffer.from(`${user ?? ''}:${password ?? ''}`).toString('base64');
  return {
    ...addressIn(url),
    ...(isSecure ? { tls: tlsOf(options) } : {}),
    ...(user ? { authorization: `Basic ${login}` } : {}),
  };
}

/** The address in a URL. Sockets take an IPv6 address without its brackets; a URL leaves the usual port out. */
export function addressIn({ hostname, port, protocol }: URL): Endpoint {
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) || (protocol === 'https:' ? 443 : 80) };
}

/** Reads the files. `prefix`: that of their options. @throws UsageError `REST_CERTIFICATE` */
export function tlsOf({ cacert, cert, key, insecure }: RestOptions, prefix = '--'): HttpTls {
  return {
    rejectUnauthorized: insecure !== true,
    ...(cacert === undefined ? {} : { ca: readPem(`${prefix}cacert`, cacert) }),
    ...(cert === undefined ? {} : { cert: readPem(`${prefix}cert`, cert) }),
    // One file may hold both, as Patroni's `certfile` may.
    ...((key ?? cert) === undefined ? {} : { key: readPem(`${prefix}key`, key ?? cert ?? '') }),
  };
}

function readPem(option: string, file: string): string {
  try {
    return readLimited(file);
  } catch (error) {
    throw new UsageError(`cannot read the file of ${option}: ${messageOf(error)}`, {
      code: 'REST_CERTIFICATE',
      hint: 'Name a certificate or key in PEM.',
      cause: error,
    });
  }
}

/** A key may come through a pipe, which has no size to ask for. */
function readLimited(file: string): string {
  const bytes = Buffer.alloc(MAX_PEM_MIB * 2 ** 20 + 1);
  const descriptor = openSync(file, 'r');
  try {
    for (let length = 0; length < bytes.length;) {
      const count = readSync(descriptor, bytes.subarray(length));
      if (count === 0) return bytes.toString('utf8', 0, length);
      length += count;
    }
    throw new Error(`expected at most ${MAX_PEM_MIB} MiB, got more in ${file}`);
  } finally {
    closeSync(descriptor);
  }
}

/** `https://node1:8008`, without user and password. */
export function formatRest({ host, port, tls }: HttpEndpoint): string {
  return `${tls ? 'https' : 'http'}://${formatEndpoint({ host, port })}`;
}

/**
 * The JSON that a Patroni answers to a GET. A member that is not running answers `/patroni` with status 503 and its
 * body all the same.
 * @throws EnvironmentError `REST_UNREACHABLE`, `REST_CERTIFICATE`, `REST_LOGIN` or `NOT_PATRONI`, with what to do.
 */
export async function askPatroni(rest: HttpEndpoint, path: string, timeoutMs = 5000): Promise<unknown> {
  const url = formatRest(rest) + path;
  const { status, body } = await getOnce(rest, path, timeoutMs).catch((error: unknown) => {
    throw unreachable(url, rest, error);
  });
  if (status === 401 || status === 403) {
    throw new EnvironmentError(`${url} refuses the user and the password: HTTP status ${status}`, {
      code: 'REST_LOGIN',
      hint: 'Set PATRONI_RESTAPI_USERNAME and PATRONI_RESTAPI_PASSWORD.',
    });
  }
  try {
    const answer: unknown = JSON.parse(body);
    if (typeof answer === 'object' && answer !== null) return answer;
  } catch {
    // Reported below.
  }
  // The body may be half of a configuration, so it is not quoted.
  throw notPatroni(url, `HTTP status ${status}, ${body === '' ? 'no text' : 'no JSON object'}`);
}

/** The error for a server that answers, but not as Patroni does. */
export function notPatroni(url: string, answer: string): EnvironmentError {
  const hint = `Is it the port of restapi.listen in patroni.yml, and not PostgreSQL's or a proxy's? ${EXAMPLE}`;
  return new EnvironmentError(`${url} does not answer as Patroni does: ${answer}`, { code: 'NOT_PATRONI', hint });
}

/** The first version with GET /cluster (docs/releases.rst). */
const OLDEST = '1.6.1';

/** @throws EnvironmentError `PATRONI_TOO_OLD` for a version that does not list its members. */
export function refuseOldPatroni(rest: HttpEndpoint, version: string): void {
  if (isSince(version, OLDEST)) return;
  throw new EnvironmentError(`${formatRest(rest)} is Patroni ${version}, expected ${OLDEST} or newer`, {
    code: 'PATRONI_TOO_OLD',
    hint: 'Older versions do not list their members (GET /cluster). Upgrade Patroni first.',
  });
}

/** OpenSSL's and Node's codes for a certificate that was refused, by either side. */
const REFUSED_CERTIFICATE = /CERT|SELF_SIGNED|UNABLE_TO_(?:GET|VERIFY)|ALERT_(?:HANDSHAKE|UNKNOWN_CA|BAD)/;

function unreachable(url: string, { tls }: HttpEndpoint, cause: unknown): EnvironmentError {
  const code = (cause as NodeJS.ErrnoException).code ?? '';
  const message = `cannot ask ${url}: ${messageOf(cause).trim()}`;
  if (tls && /CLIENT_CERT|CERTIFICATE_REQUIRED|ALERT_(?:HANDSHAKE|UNKNOWN_CA|BAD)/.test(code)) {
    const hint = 'Patroni demands a certificate of its clients (restapi.verify_client): --cert FILE --key FILE.';
    return new EnvironmentError(message, { code: 'REST_CERTIFICATE', hint, cause });
  }
  if (code === 'CERT_HAS_EXPIRED') {
    const hint = 'Renew restapi.certfile and reload Patroni, or accept any certificate with --insecure.';
    return new EnvironmentError(message, { code: 'REST_CERTIFICATE', hint, cause });
  }
  if (tls && REFUSED_CERTIFICATE.test(code)) {
    const hint = 'Name the CA that signed it with --cacert FILE, or accept any certificate with --insecure.';
    return new EnvironmentError(message, { code: 'REST_CERTIFICATE', hint, cause });
  }
  return new EnvironmentError(message, { code: 'REST_UNREACHABLE', hint: hintFor(code, tls !== undefined), cause });
}

function hintFor(code: string, isSecure: boolean): string {
  if (isSecure && (code === 'EPROTO' || code.startsWith('ERR_SSL'))) return 'Does it speak plain HTTP? Try http://.';
  const check =
    'Check host and port (restapi.connect_address in patroni.yml), and whether a firewall blocks the connection.';
  return !isSecure && (code === '' || code === 'ECONNRESET') ? `Does it speak TLS? Try https://. ${check}` : check;
}
