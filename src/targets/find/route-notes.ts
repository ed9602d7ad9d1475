import type { PublishedPort } from '../../cluster/components/cluster.js';
import { POOLER_NAMES, PROXY_MODELS, PROXY_NAMES } from '../../cluster/components/router-models.js';
import type { Change } from '../../cluster/topology/changes.js';
import { formatEndpoint } from '../../core/route-endpoint.js';
import { refusingPort, unusedProxy } from './ignored.js';
import type { Entry, LoadLogin, Logins } from './load-login.js';
import type { Place } from './place.js';
import type { Proxy, Search } from './proxy.js';
import { isChecked } from '../../core/libpq/tls-need.js';

/** "db1:6432" */
export function formatPort({ service }: Place, { container }: PublishedPort): string {
  return formatEndpoint({ host: service, port: container });
}

export function formatPorts(name: string, proxies: readonly Proxy[]): string {
  return proxies
    .flatMap(({ place, node }) => {
      const port = node.ports.get(name);
      return port ? formatPort(place, port) : [];
    })
    .join(', ');
}

/** "as app in the database shop, with TLS" */
export function describeLogin({ load }: Logins): string {
  return `as ${load.user} in the database ${load.database}, ${load.needsTls ? 'with' : 'without'} ${isChecked(load.needsTls) ? 'verified ' : ''}TLS`;
}

/** Where the load connects and which ways it does not take: for the terminal, and as `unused` for the report. */
export function describeChoice(
  used: readonly Proxy[],
  searches: readonly Search[],
  login: LoadLogin,
  logins: Logins,
): { notes: string[]; unused: Change[]; refusing: string[] } {
  const all = searches.flatMap((one) => one.refusals);
  const refusals = all.filter((one) => all.find(({ port }) => port === one.port) === one);
  const unused = searches.flatMap((one) => unusedIn(one, used));
  const isUsed = (entry: Entry): boolean => used.some(({ write, read }) => write === entry || read === entry);
  const ports = searches.flatMap(({ place, attempts }) =>
    attempts.flatMap((one) =>
      'backend' in one && !one.backend.inRecovery && !isUsed(one) ? formatPort(place, one.port) : [],
    ),
  );
  const others = [
    ...(ports.length > 0 ? [`it does not write to ${ports.join(', ')}`] : []),
    ...(unused.length > 0
      ? [`it does not connect to ${unused.map(({ at, was }) => `${was} on ${at}`).join(', ')}`]
      : []),
  ];
  const route = `writes to ${formatPorts('readWrite', used)} and reads from ${formatPorts('readOnly', used)}`;
  return {
    notes: [
      `the load ${used.length > 0 ? route : 'connects straight to the members'}, ${describeLogin(logins)}`,
      ...used.flatMap(describeAddress),
      ...(others.length > 0 ? [`${others.join('; ')}; --via HOST:PORT chooses the route`] : []),
      ...refusals.map(
        (one) =>
          `the outage at ${formatEndpoint(one)} is not measured, since it refuses ${login.user} (${one.reason}). ${login.remedy(one)}`,
      ),
    ],
    unused: [...refusals.map((one) => refusingPort(formatEndpoint(one), login.user)), ...unused],
    refusing: refusals.map((one) => formatEndpoint(one)),
  };
}

function describeAddress({ place: { service, address }, node }: Proxy): string[] {
  if (!address) return [];
  const holders = address.carriers.filter(({ addresses }) => addresses?.includes(service)).map((one) => one.service);
  const atOnce = holders.length > 1 ? ' at once, so these hosts may not hear each other' : '';
  const what =
    holders.length > 0
      ? `${service} is a virtual IP, now on ${holders.join(' and ')}${atOnce}`
      : `${service} is on no known host`;
  const isDirect = [...node.ports.values()].every(({ host }) => host === service);
  return [`${what}; the load connects ${isDirect ? 'from this machine' : 'through a host that no fault hits'}`];
}

/** The proxies that run in a place or have answered there, but for those that the load is known to pass. */
function unusedIn({ place, proxy }: Search, used: readonly Proxy[]): Change[] {
  if (place.address) return [];
  const isPassed = (name: Proxy['program']): boolean =>
    used.some(
      (one) =>
        (one.program === name && (one.place === place || one.place.address?.carriers.includes(place))) ||
        (one.haproxy?.isPooled && POOLER_NAMES.some((pooler) => pooler === name)),
    );
  return [
    ...PROXY_NAMES.filter((name) => place.programs.has(name)),
    ...(proxy?.program === 'proxy' ? [proxy.program] : []),
  ]
    .filter((name) => !isPassed(name))
    .map((name) => unusedProxy(place.service, name === 'proxy' ? name : PROXY_MODELS[name].title));
}
