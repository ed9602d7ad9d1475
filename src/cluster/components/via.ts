import { isIP } from 'node:net';

/** A way in that the user has chosen with `--via`: a port with or without its host, or a listener of HAProxy. */
export type Via = { host: string | undefined; port: number } | { listener: string };

/** Parses `lb:5433`, `[::1]:5433`, `:5433`, `5433` or `pg-primary`. Returns undefined for any other text. */
export function parseVia(text: string): Via | undefined {
  const [, ipv6, name, digits] = /^(?:(?:\[([^\]]+)\]|(\w[\w.-]*))?:)?(\d+)$/.exec(text) ?? [];
  if (digits === undefined)
    return /^\w[\w.:-]*$/.test(text) && !text.endsWith(':') && isIP(text) === 0 ? { listener: text } : undefined;
  const port = Number(digits);
  if (port < 1 || port > 65_535 || (ipv6 !== undefined && isIP(ipv6) !== 6)) return undefined;
  return { host: ipv6 ?? name, port };
}
