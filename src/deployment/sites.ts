import { SITE_OPTION } from '../cluster/source/facts.js';
import { findSite, listSites, spansSites } from '../cluster/topology/layout-sites.js';
import { UsageError } from '../core/errors.js';
import { oneOf } from '../core/nearest.js';
import type { Deployment, Host } from './deployment.js';
import { formatList } from './describe.js';
import type { Loading } from './load.js';

/** The name of the assumption about the hosts that are in no known site. */
export const HOSTS_OF_SITES = 'sites';

type Placing = Pick<Loading, 'source' | 'hosts' | 'findings' | 'nodes'>;

/**
 * Adds to the layout the sites that the user has stated, and notes the hosts whose site is still unknown.
 * @throws UsageError `SITE_UNKNOWN_HOST` or `SITE_TWICE`
 */
export function placeInSites(deployment: Deployment, placing: Placing): void {
  const { layout } = deployment.patroni;
  for (const [site, words] of Object.entries(placing.source.sites ?? {}))
    for (const word of words)
      for (const { id } of findHosts(word, deployment, placing)) {
        const known = findSite(listSites(layout), id);
        if (known !== undefined && known !== site)
          throw new UsageError(
            `--site ${site}: expected a host that is in no other site, got ${word}, which is in ${known}`,
            {
              code: 'SITE_TWICE',
            },
          );
        if (known === undefined) layout.sites = { ...layout.sites, [site]: [...(layout.sites?.[site] ?? []), id] };
      }
  const sites = listSites(layout);
  const unplaced = deployment.hosts.filter(({ id }) => findSite(sites, id) === undefined);
  if (!spansSites(sites) || unplaced.length === 0) return;
  const names = formatList(unplaced.map((host) => nameHost(host, deployment, placing)));
  placing.findings.assume(`the site of ${names}`, `none of ${formatList([...sites.keys()])}`, {
    kind: 'assumed',
    affects: 'sites',
    name: HOSTS_OF_SITES,
    option: SITE_OPTION,
  });
}

/** A word is a host's address or name, or the name of a program that runs on hosts without a node. */
function findHosts(word: string, deployment: Deployment, placing: Placing): Host[] {
  const { hosts } = placing;
  const id = hosts.at(word) ?? word;
  const finders: ((host: Host) => boolean)[] = [
    ({ programs }) => programs.some(({ host }) => host === id),
    (host) => nameHost(host, deployment, placing) === word,
    ({ programs }) => programs.some(({ host }) => host === hosts.namedByPath(`${word}/`)),
  ];
  const found = finders.map((isMeant) => deployment.hosts.filter(isMeant)).find(({ length }) => length > 0);
  if (found) return found;
  const known = oneOf(deployment.hosts.map((host) => nameHost(host, deployment, placing)));
  throw new UsageError(`--site: expected a host of the cluster (${known}), got ${word}`, { code: 'SITE_UNKNOWN_HOST' });
}

function nameHost({ id, programs }: Host, deployment: Deployment, { nodes: { network } }: Placing): string {
  const program = programs[0]?.program ?? id;
  const isOnlyOne =
    deployment.hosts.filter((host) => host.programs.some((one) => one.program === program)).length === 1;
  const name = network.machines.find(({ node }) => node === id)?.name ?? network.standIns.names[id];
  return name ?? (isOnlyOne ? program : id);
}
