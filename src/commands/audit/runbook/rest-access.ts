import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { parseBoolean, scalarText } from '../../../cluster/components/patroni/values.js';
import { decidedText } from '../../../targets/import/layout/addresses.js';
import type { Input } from '../input.js';

/** What a command on a node needs to reach the REST API (patroni/request.py, patroni/api.py). Paths only, no secret. */
export interface RestAccess {
  scheme: 'http' | 'https';
  /** The file of the authority that the servers' certificates are checked against. */
  authority: string | undefined;
  /** A client certificate and its key, where even a GET needs them. */
  client: string[];
  /** What patronictl lacks in that node's files for a request that changes something, as `NAME=value`. */
  variables: string[];
  /** No setting tells patronictl whom to trust. */
  lacksAuthority: boolean;
}

/** Of the first node with a file, unless another is named. */
export function restAccessOf({ imported, stack }: Input, node?: string): RestAccess {
  const nodes = imported?.read.nodes;
  const values = (node === undefined ? [...(nodes?.values() ?? [])][0] : nodes?.get(node))?.values;
  const at = (path: string): string => scalarText(valueAt(values, path.split('.')));
  const isTls = values
    ? at('restapi.certfile') !== ''
    : [stack.tls].flat().some((part) => part === true || part === 'rest');
  if (!isTls) return { scheme: 'http', authority: undefined, client: [], variables: [], lacksAuthority: false };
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
    authority,
    client: verifies === 'required' ? pair : [],
    variables: [
      ...(authority && !known ? [`PATRONI_CTL_CACERT=${authority}`] : []),
      ...(lends ? pair.map((path, index) => `PATRONI_CTL_${index === 0 ? 'CERT' : 'KEY'}FILE=${path}`) : []),
    ],
    lacksAuthority: !isInsecure && !authority,
  };
}

/** The words of a curl that only reads. It sends no login, so it may go unchecked where no authority is known. */
export function curlWords({ scheme, authority, client }: RestAccess, address: string): string[] {
  const trust = authority === undefined ? ['-k'] : ['--cacert', authority];
  return [
    ...['curl', '-sS', '-w', '\\n'],
    ...(scheme === 'https' ? trust : []),
    ...client.flatMap((path, index) => [index === 0 ? '--cert' : '--key', path]),
    `${scheme}://${address}/patroni`,
  ];
}

/** What goes before a patronictl with these arguments. Its other commands only ask the DCS. */
export function ctlPrefix({ variables }: RestAccess, [command = '']: readonly string[]): string[] {
  return variables.length > 0 && ['pause', 'resume', 'restart'].includes(command) ? ['env', ...variables] : [];
}
