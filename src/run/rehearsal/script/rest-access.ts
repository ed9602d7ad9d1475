import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { parseBoolean, scalarText } from '../../../cluster/components/patroni/values.js';
import { decidedText } from '../../../cluster/source/addresses.js';

/** What a command on a node needs to reach the REST API (patroni/request.py, patroni/api.py). Paths only, no secret. */
export interface RestAccess {
  scheme: 'http' | 'https';
  /** A client certificate and its key, where even a GET needs them. */
  client: string[];
  /** What patronictl lacks in that node's files for a request that changes something, as `NAME=value`. */
  variables: string[];
  /** No setting tells patronictl whom to trust. */
  lacksAuthority: boolean;
}

/** `values`: a node's configuration. Without one, `hasTls` decides. */
export function parseRestAccess(values: unknown, hasTls = false): RestAccess {
  const at = (path: string): string => scalarText(valueAt(values, path.split('.')));
  const isTls = values ? at('restapi.certfile') !== '' : hasTls;
  if (!isTls) return { scheme: 'http', client: [], variables: [], lacksAuthority: false };
  const isInsecure = parseBoolean(at('ctl.insecure')) === true;
  const known = at('ctl.cacert') || at('restapi.cafile');
  // Patroni does not read `restapi.cacert`, but installers write it.
  const authority = isInsecure ? undefined : decidedText(known || at('restapi.cacert'));
  const section = at('ctl.certfile') ? 'ctl' : 'restapi';
  const pair = [at(`${section}.certfile`), at(`${section}.keyfile`)].filter(Boolean);
  const verifies = at('restapi.verify_client').toLowerCase();
  const lends = section === 'restapi' && (verifies === 'optional' || verifies === 'required');
  return {
    scheme: 'https',
    client: verifies === 'required' ? pair : [],
    variables: [
      ...(authority && !known ? [`PATRONI_CTL_CACERT=${authority}`] : []),
      ...(lends ? pair.map((path, index) => `PATRONI_CTL_${index === 0 ? 'CERT' : 'KEY'}FILE=${path}`) : []),
    ],
    lacksAuthority: !isInsecure && !authority,
  };
}

/** Prints the answer of a URL. Further arguments are a client certificate and its key. */
const GET =
  'import ssl, sys, urllib.request as u; c = ssl._create_unverified_context(); ' +
  'sys.argv[2:] and c.load_cert_chain(*sys.argv[2:]); print(u.urlopen(sys.argv[1], timeout=9, context=c).read())';

/**
 * The words by which a node reads its own status. Not every host has curl. The request sends no login, and a certificate
 * need not name the address that it listens at, so that goes unchecked.
 */
export function statusWords({ scheme, client }: RestAccess, address: string, python: string | undefined): string[] {
  const url = `${scheme}://${address}/patroni`;
  if (python !== undefined) return [python, '-c', GET, url, ...client];
  return ['curl', '-sSk', '-m', '9', ...client.flatMap((path, index) => [index === 0 ? '--cert' : '--key', path]), url];
}

/** What goes before a patronictl with these arguments. Its other commands only ask the DCS. */
export function ctlPrefix({ variables }: RestAccess, [command = '']: readonly string[]): string[] {
  return variables.length > 0 && ['pause', 'resume', 'restart'].includes(command) ? ['env', ...variables] : [];
}
