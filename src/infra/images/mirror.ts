import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { UsageError } from '../../core/errors.js';
import { imagesDirectory } from '../../core/paths.js';
import { archiveOf, type Archived } from './archive.js';

type Environment = Readonly<Record<string, string | undefined>>;

export const MIRROR_VARIABLE = 'PATRONI_CHAOS_DEBIAN_MIRROR';
/** Where RHEL, Debian and SUSE keep the authorities that the machine trusts. */
const BUNDLES = ['/etc/pki/tls/certs/ca-bundle.crt', '/etc/ssl/certs/ca-certificates.crt', '/etc/ssl/ca-bundle.pem'];

/**
 * The Debian mirror that the user has named, without a closing slash.
 * @throws UsageError if it is no plain address. The message leaves the value out, which may hold a password.
 */
export function namedMirror(env: Environment = process.env): string | undefined {
  const value = env[MIRROR_VARIABLE]?.trim();
  if (!value) return undefined;
  if (isPlainAddress(value)) return value.replace(/\/+$/, '');
  throw new UsageError(`expected an address such as http://mirror.example.com/debian in ${MIRROR_VARIABLE}`, {
    hint: 'It begins with http:// or https://. It has no login, since that would stay in the images.',
  });
}

/** Whether it is an address for HTTP without a login or a query. */
export function isPlainAddress(value: string): boolean {
  return /^https?:\/\/[^\s@/?#]+(?:\/[^\s?#]*)?$/.test(value) && URL.canParse(value);
}

/**
 * The build context of a Dockerfile that starts from Debian's image. With a named mirror, that is the first thing which
 * each such stage switches to. The names of images do not depend on it: all mirrors have the same packages.
 */
export function contextOnDebian(
  { folder, paths, made = {} }: Archived,
  env: Environment = process.env,
): Promise<Buffer> {
  const mirror = namedMirror(env);
  if (mirror === undefined) return archiveOf({ folder, paths, made });
  const dockerfile = String(made['Dockerfile'] ?? readFileSync(join(folder, 'Dockerfile')));
  const files = {
    Dockerfile: dockerfile.replace(/^FROM debian:.*\n/gm, '$&COPY mirror/ /opt/mirror/\nRUN sh /opt/mirror/use\n'),
    'mirror/use': readFileSync(join(imagesDirectory(), 'debian', 'use-mirror')),
    'mirror/url': mirror,
    'mirror/authorities.pem': mirror.startsWith('https:') ? trustedAuthorities(env) : '',
  };
  return archiveOf({ folder, paths: paths.filter((path) => path !== 'Dockerfile'), made: { ...made, ...files } });
}

/** Only certificates are taken from the files, since a PEM file may also hold a key. */
export function trustedAuthorities(env: Environment): string {
  const files = [env['SSL_CERT_FILE'], env['NODE_EXTRA_CA_CERTS'], BUNDLES.find((path) => existsSync(path))];
  const texts = files.flatMap((path) => (path && existsSync(path) ? [readFileSync(path, 'utf8')] : []));
  const found = texts.join('\n').match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return `${[...found, ...rootCertificates].join('\n')}\n`;
}
