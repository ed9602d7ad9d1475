import type { CrossSiteMode } from '../cluster/components/patroni/dynamic-config.js';
import { findSite } from '../cluster/topology/layout-sites.js';
import { mayConfirm, needsStandby, type Configuration, type ConfiguredNode } from '../verdict/hazards/promises.js';
import type { Situation } from './rule.js';

/** What a cluster with sites can lose, and what Patroni then has left. Source: postgresql/sync.py, current_state. */

export interface Loss {
  situation: Extract<Situation, 'standby-gone' | 'leader-gone' | 'leader-site-lost' | 'other-site-lost'>;
  /** Who leads before it. */
  leader: ConfiguredNode;
  /** The site that is lost; absent if only one node is. */
  site?: string;
  /** The programs that are lost: patroni1, dcs1. */
  programs: readonly string[];
}

/** Returns the loss of each node and of each site, under each possible leader. */
export function listLosses({ nodes, sites }: Configuration): Loss[] {
  if (!sites) return [];
  return nodes
    .filter(({ tags }) => !tags.nofailover)
    .flatMap((leader): Loss[] => [
      ...nodes.map(({ name }): Loss => ({
        situation: name === leader.name ? 'leader-gone' : 'standby-gone',
        leader,
        programs: [name],
      })),
      // The loss of the only site is nothing that a cluster could survive.
      ...[...sites.programs]
        .filter(([, programs]) => nodes.some(({ name }) => !programs.includes(name)))
        .map(([site, programs]): Loss => ({
          situation: findSite(sites.programs, leader.name) === site ? 'leader-site-lost' : 'other-site-lost',
          leader,
          site,
          programs,
        })),
    ]);
}

/** Returns the configuration with another `synchronous_cross_site`. */
export function withCrossSite(configuration: Configuration, crossSite: CrossSiteMode): Configuration {
  return { ...configuration, sites: configuration.sites && { ...configuration.sites, crossSite } };
}

/** Returns the replicas among which a leader chooses its synchronous standbys, in the groups in which it does so. */
function rankStandbys(
  leader: ConfiguredNode,
  configuration: Configuration,
  lost: readonly string[],
): ConfiguredNode[][] {
  const { nodes, sites, version, patroni } = configuration;
  const replicas = nodes.filter((one) => one !== leader && !lost.includes(one.name) && mayConfirm(one.tags, version));
  const own = sites?.ofPatroni[leader.name];
  if (!sites || own === undefined) return [replicas];
  const local = replicas.filter(({ name }) => sites.ofPatroni[name] === own);
  const remote = replicas.filter(({ name }) => ![own, undefined].includes(sites.ofPatroni[name]));
  const others = replicas.filter((one) => !remote.includes(one));
  return {
    any: [replicas],
    // The order decides nothing for a quorum, which any replica joins.
    balanced: patroni.quorumCommit ? [replicas] : [remote.slice(0, 1), [...others, ...remote.slice(1)]],
    local_only: [local],
    remote_only: [remote],
    prefer_local: [local, remote],
    prefer_remote: [remote, local],
  }[sites.crossSite];
}

/** Whether all standbys that have the leader's last commit can be lost with it, so that no node may take over. */
export function losesStandbys({ situation, leader, programs }: Loss, configuration: Configuration): boolean {
  if (situation !== 'leader-site-lost' || !configuration.patroni.synchronousMode) return false;
  let wanted = configuration.sites?.standbyCount ?? 1;
  for (const group of rankStandbys(leader, configuration, [])) {
    const successors = group.filter(({ tags }) => !tags.nofailover && !tags.nosync);
    const doomed = successors.filter(({ name }) => programs.includes(name)).length;
    if (doomed >= wanted) return true;
    if (doomed < successors.length) return false;
    wanted -= doomed;
  }
  return true;
}

/** Whether the leader, or a successor, then has no standby, without which strict mode lets no commit return. */
export function lacksStandby({ leader, programs }: Loss, configuration: Configuration): boolean {
  if (!needsStandby(configuration)) return false;
  const listStandbys = (node: ConfiguredNode, lost: readonly string[]): ConfiguredNode[] =>
    rankStandbys(node, configuration, lost).flat();
  if (!programs.includes(leader.name)) return listStandbys(leader, programs).length === 0;
  const before = listStandbys(leader, []);
  const successors = before.filter(({ name, tags }) => !programs.includes(name) && !tags.nofailover);
  return before.length === 0 || successors.some((node) => listStandbys(node, programs).length === 0);
}

/** Returns how many members of the DCS a loss takes, if that leaves no majority. */
export function countFatalMembers({ programs }: Pick<Loss, 'programs'>, { dcsMembers = 0 }: Configuration): number {
  const lost = programs.filter((one) => one.startsWith('dcs')).length;
  return lost >= dcsMembers / 2 ? lost : 0;
}

/** Whether writes stop for lack of a DCS. Failsafe mode elects no leader, and keeps one only while all nodes answer. */
export function losesQuorum(loss: Loss, configuration: Configuration): boolean {
  const losesNode = configuration.nodes.some(({ name }) => loss.programs.includes(name));
  return countFatalMembers(loss, configuration) > 0 && (losesNode || !configuration.patroni.failsafeMode);
}

/** Returns a leader under which the sites keep writes down in a failure with these situations. */
export function findEndangeredLeader(
  situations: readonly Situation[],
  configuration: Configuration,
): string | undefined {
  const isOfSite = situations.some((one) => one === 'leader-site-lost' || one === 'other-site-lost');
  // A leader that hands over may be stopping for good.
  const all = situations.map((one) => (one === 'handover' ? 'leader-gone' : one));
  return listLosses(configuration)
    .filter(({ situation, site }) => all.includes(situation) && isOfSite === (site !== undefined))
    .find((loss) => [losesQuorum, losesStandbys, lacksStandby].some((stops) => stops(loss, configuration)))?.leader
    .name;
}
