import { isIP } from 'node:net';
import { isConninfo, isSecret, parseConninfo } from '../../core/libpq/conninfo.js';
import { UsageError } from '../../core/errors.js';
import { without, type LibpqParameters } from '../../core/libpq/keywords.js';
import { formatEndpoint } from '../../core/route-endpoint.js';
import { USUAL_PORTS } from './usual-ports.js';

/** A way in that the user has chosen with `--via`: a port with or without its host, or a listener of HAProxy. */
export type Via = { host: string | undefined; port: number; login?: LibpqParameters } | { listener: string };

/**
 * Parses `lb:5433`, `[::1]:5433`, `:5433`, `5433`, `pg-primary`, or a connection string with the applications' login.
 * Returns undefined for any other text.
 * @throws UsageError for a bad connection string, which no message repeats.
 */
export function parseVia(text: string): Via | undefined {
  if (isConninfo(text)) return parseWithLogin(text);
  const [, ipv6, name, digits] = /^(?:(?:\[([^\]]+)\]|(\w[\w.-]*))?:)?(\d+)$/.exec(text) ?? [];
  if (digits === undefined)
    return /^\w[\w.:-]*$/.test(text) && !text.endsWith(':') && isIP(text) === 0 ? { listener: text } : undefined;
  const port = Number(digits);
  if (port < 1 || port > 65_535 || (ipv6 !== undefined && isIP(ipv6) !== 6)) return undefined;
  return { host: ipv6 ?? name, port };
}

/** It may have no password, since runs and reports store it as it is. */
function parseWithLogin(text: string): Via {
  const all = parseConninfo(text, '--via', 'VIA');
  const { hostaddr, host = hostaddr, port = USUAL_PORTS.postgres } = all;
  if (Object.keys(all).some(isSecret)) {
    throw new UsageError('expected --via without a password, got one', {
      code: 'VIA',
      hint: 'Put it into PGPASSWORD or the password file.',
    });
  }
  const address = parseVia(formatEndpoint({ host: host ?? '', port: Number(port) }));
  if (!address || !('port' in address) || (host ?? all.user) === undefined)
    throw new UsageError('expected --via postgresql://USER@HOST:PORT/DATABASE, with one host at most', { code: 'VIA' });
  return { ...address, login: without(all, 'host', 'hostaddr', 'port') };
}
