import { isIP } from 'node:net';
import { maskPlaceholders, placeholderIn, unmask } from '../../../../cluster/source/placeholders.js';
import { parseSubnet } from '../../../../cluster/source/addresses.js';

/** A record of pg_hba.conf. Names keep their quotes, which make a keyword a plain name. */
export interface HbaLine {
  type: string;
  databases: string[];
  users: string[];
  /** With the netmask after a slash; undefined for `local`. */
  address: string | undefined;
  method: string;
  options: string[];
}

const TYPE = /^(local|host((no)?(ssl|gssenc))?)$/;
const METHOD = /^(trust|reject|scram-sha-256|md5|password|gss|sspi|ident|peer|ldap|radius|cert|pam|bsd|oauth)$/;

export function withoutQuotes(token: string): string {
  return token.replaceAll('"', '');
}

/**
 * Reads a line as PostgreSQL's hba.c does. `invalid`: PostgreSQL does not start with it. `unknown`: it stands for lines
 * that we do not see.
 */
export function parseHbaLine(text: string): HbaLine | 'empty' | 'invalid' | 'unknown' {
  const [[first] = [], databases = [], users = [], ...others] = fieldsOf(text);
  if (first === undefined) return 'empty';
  const type = withoutQuotes(first);
  if (/^(include|@)/.test(type)) return 'unknown';
  const rest = others.map((field) => withoutQuotes(field.join()));
  const address = type === 'local' ? undefined : rest.splice(0, isIP(rest[0] ?? '') === 0 ? 1 : 2).join('/');
  const [written = '', ...options] = rest;
  const method = placeholderIn(written) || /_/.test(written) ? 'md5' : written;
  const hasBadAddress = address !== undefined && /^[\d.]+\/\d*$|^[\d./]+,/.test(address) && !isSubnet(address);
  const fitsType = { peer: type === 'local', cert: type === 'hostssl' }[method] ?? true;
  if (TYPE.test(type) && METHOD.test(method) && fitsType && !hasBadAddress)
    return { type, databases, users, address, method, options };
  return placeholderIn(text) || /^[A-Z_]+$/.test(text.trim()) ? 'unknown' : 'invalid';
}

/** `getaddrinfo` also takes short forms such as 0/0. */
function isSubnet(address: string): boolean {
  return (parseSubnet(address) !== undefined && !address.includes(',')) || /^\d+(\.\d+){0,2}\/\d+$/.test(address);
}

/** A field goes on after a comma, also beyond spaces. */
function fieldsOf(text: string): string[][] {
  const fields: string[][] = [];
  let goesOn = false;
  for (const [all, token, comma] of maskPlaceholders(text).matchAll(/#.*|((?:"[^"]*"?|[^\s,"#])+)(,?)/g)) {
    if (all.startsWith('#')) break;
    if (!goesOn) fields.push([]);
    fields.at(-1)?.push(String(unmask(token)));
    goesOn = comma === ',';
  }
  return fields;
}
