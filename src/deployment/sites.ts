import { SITE_OPTION } from '../cluster/source/facts.js';
import { findSite, listSites, spansSites } from '../cluster/topology/layout-sites.js';
import { UsageError } from '../core/errors.js';
import { oneOf } from '../core/nearest.js';
import type { Deployment, Host } from './deployment.js';
import { formatList } from '../core/words.js';
import type { Loading } from './load.js';

/** The name of the assumption about the hosts that are in no known site. */
export const HOSTS_OF_SITES = 'sites';

/** The code of the error for a stated site that does not fit the cluster's hosts. */
export const SITES_CONTRADICTED = 'SITES_CONTRADICTED';

type Placing = Pick<Loading, 'source' | 'hosts' | 'findings' | 'nodes' | 'statedHosts'>;

/**
 * Adds to the layout the sites that the user has stated, and notes the hosts whose site is still unknown.
 * @throws UsageError `SITES_CONTRADICTED`
 */
export function placeInSites(deployment: Deployment, placing: Placing): void {
  const { layout } = deployment.patroni;
  for (const [site, words] of Object.entries(placing.source.sites ?? {}))
    for (const word of words) {
      const { id } = findHost(word, deployment, placing);
      const known = findSite(listSites(layout), id);
      if (known === undefined) layout.sites = { ...layout.sites, [site]: [...(layout.sites?.[site] ?? []), id] };
      else if (known !== site)
        throw new UsageError(
          `--site ${site}: expected a host that is in no other site, got ${word}, which is in ${known}`,
          {
            code: SITES_CONTRADICTED,
          },
        );
    }
  const sites = listSites(layout);
  const unplaced = deployment.hosts.filter(({ id }) => findSite(sites, id) === undefined);
  if (!spansSites(sites) || unplaced.length === 0) return;
  const names = formatList(unplaced.map((host) => nameHost(host, placing)));
  placing.findings.assume(`the site of ${names}`, `none of ${formatList([...sites.keys()])}`, {
    kind: 'assumed',
    affects: 'sites',
    name: HOSTS_OF_SITES,
    option: SITE_OPTION,
  });
}

/** A word is a host's address, its name in the table of the cluster, or a program that runs on only one host. */
function findHost(word: string, deployment: Deployment, placing: Placing): Host {
  const { hosts } = deployment;
  const id = placing.hosts.at(word) ?? word;
  const running = hosts.filter(({ programs }) => programs.some(({ program }) => program === word));
  const found =
    hosts.find((host) => nameHost(host, placing) === word) ??
    hosts.find(({ programs }) => programs.some(({ host }) => host === id)) ??
    (running.length === 1 ? running[0] : undefined);
  if (found) return found;
  const known = oneOf(hosts.map((host) => nameHost(host, placing)));
  throw new UsageError(`--site: expected a host of the cluster (${known}), got ${word}`, { code: SITES_CONTRADICTED });
}

function nameHost({ id }: Host, { hosts, statedHosts, nodes: { network } }: Placing): string {
  const member = network.machines.find(({ node }) => node === id)?.name;
  return statedHosts?.names.get(id) ?? member ?? network.standIns.names[id] ?? hosts.listLabels().get(id) ?? id;
}
