import { isIP } from 'node:net';
import { DCS_NAMES } from '../../cluster/components/dcs-models.js';
import { UsageError } from '../../core/errors.js';
import { didYouMean, oneOf } from '../../core/nearest.js';
import { formatEndpoint } from '../../core/route-endpoint.js';

/** What `--map` can say of a service: that it is a member or one of the DCS, or where clients write and read. */
const MAPPED = ['patroni', ...DCS_NAMES, 'write', 'read'] as const;

/** A word of `--map patroni=db-a:8009`. */
export interface Mapping {
  what: (typeof MAPPED)[number];
  service: string;
  /** In the container; the usual one if absent. */
  port?: number;
  /** It comes from `--via`, so `service` may be any host. */
  isVia?: true;
  /** The database that `--via` names there. */
  database?: string | undefined;
}

const EXAMPLE = 'Examples: --map patroni=db-a --map etcd=kv --map write=lb:<port> --map read=lb:<port>';

/** @throws UsageError `MAP` for a word that is not of that form, and for two that contradict each other. */
export function parseMap(words: readonly string[]): Mapping[] {
  const map = [...new Set(words)].map((word): Mapping => {
    const [, name = '', service = '', port] = /^([^=]+)=([^:=]+)(?::(\d{1,5}))?$/.exec(word) ?? [];
    // patroni1=db-a is read as patroni=db-a: members tell their names themselves.
    const what = MAPPED.find((known) => known === name.replace(/\d+$/, ''));
    if (what !== undefined && Number(port ?? 1) > 0)
      return { what, service, ...(port === undefined ? {} : { port: Number(port) }) };
    const expected = name === '' || what ? '<what>=<service>[:port]' : `one of ${oneOf(MAPPED)} before =`;
    const message = `expected ${expected} in --map, got ${word}${didYouMean(name, MAPPED)}`;
    throw new UsageError(message, { code: 'MAP', hint: EXAMPLE });
  });
  for (const one of map) {
    const other = map.find(
      ({ what, service, port }) => what === one.what && service === one.service && port !== one.port,
    );
    if (!other) continue;
    const both = `${formatMapping(one)} and ${formatMapping(other)}`;
    throw new UsageError(`expected one port of ${one.service} for ${one.what}, got ${both}`, { code: 'MAP' });
  }
  return map;
}

/** "--map write=lb:6000" */
export function formatMapping({ what, service, port, isVia }: Mapping): string {
  if (isVia) return `--via ${formatEndpoint({ host: service, port: port ?? 0 })}`;
  return `--map ${what}=${service}${port === undefined ? '' : `:${port}`}`;
}

export function namesRoute({ what }: Mapping): boolean {
  return what === 'write' || what === 'read';
}

/** Whether it may name a way in that is no service or host. In `--map`, an unknown name is rather a typing error. */
export function mayBeAddress(mapping: Mapping): boolean {
  return mapping.isVia === true || (namesRoute(mapping) && isIP(mapping.service) !== 0);
}

/** @throws UsageError `MAP` for what hosts and pods show by their processes. */
export function requireOnlyRoutes(map: readonly Mapping[]): void {
  if (map.every(namesRoute)) return;
  const message = 'expected only --map write= and read= with --ssh or --kube: the rest is found by its processes';
  throw new UsageError(message, { code: 'MAP' });
}

/** @throws UsageError `MAP` for a service that the project has not. */
export function refuseUnknownServices(map: readonly Mapping[], services: readonly string[]): void {
  const unknown = map.find((one) => !services.includes(one.service) && !mayBeAddress(one));
  if (!unknown) return;
  const { what, service } = unknown;
  const message = `expected a service of this project (${oneOf(services)}) in --map ${what}=…, got ${service}`;
  throw new UsageError(message + didYouMean(service, services), { code: 'MAP' });
}
