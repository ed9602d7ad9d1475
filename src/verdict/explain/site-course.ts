import { findSite, listSites } from '../../cluster/topology/layout-sites.js';
import { hitsSite } from '../../scenario/faults/target-schema.js';
import type { Analysis } from '../measure/analysis.js';
import { findSyncKey, listSyncKeys } from '../measure/cluster/sync-key.js';

export interface NodeInSite {
  node: string;
  /** Null for a node that is in none. */
  site: string | null;
}

/** What a run on a cluster with sites has seen of them. */
export interface SiteCourse {
  /** The sites that a fault took away, each with the programs that died. */
  lost: { site: string; nodes: string[] }[];
  /** Null where there was no leader. */
  leader: { before: NodeInSite | null; after: NodeInSite | null };
  /** Those of Patroni's key `sync` before the first fault, and while it lasted. Absent in asynchronous mode. */
  standbys?: { before: NodeInSite[]; during: NodeInSite[] };
}

/** Patroni sleeps for 2 s before it writes a new standby to the key (ha.py, _process_multisync_replication). */
const CONFIRMED_WITHIN_MS = 4000;

/** Returns undefined for a cluster without sites, or a run without a fault. */
export function traceSites({ scenario, facts, injections, leadership }: Analysis): SiteCourse | undefined {
  const sites = listSites(scenario.stack.layout);
  const [first] = injections;
  if (sites.size === 0 || !first) return undefined;
  const place = (node: string): NodeInSite => ({ node, site: findSite(sites, node) ?? null });
  const ofSites = injections.filter(({ step, effective }) => step && effective && hitsSite(step));
  const lost = [...Map.groupBy(ofSites, ({ step }) => step).values()].flatMap((same) => {
    const site = same.map(({ node }) => findSite(sites, node)).find(Boolean);
    return site === undefined ? [] : { site, nodes: [...new Set(same.map(({ node }) => node))].toSorted() };
  });
  const listStandbys = (ms: number): NodeInSite[] => findSyncKey(facts, ms)?.standbys.map(place) ?? [];
  const isSynchronous = facts.config?.patroni.synchronousMode === true && listSyncKeys(facts).length > 0;
  const healMs = first.healing?.t ?? Infinity;
  const isNew = (node: string): boolean => injections.every((one) => one.node !== node);
  // Commits wait for a new standby some seconds before the key names it, and the first of them brings the heal.
  const confirmed = listSyncKeys(facts).find(({ t, standbys }) => t > healMs && standbys.length > 0);
  const isPending = listStandbys(healMs).length === 0 && confirmed?.standbys.every(isNew) === true;
  const duringMs = isPending && confirmed.t - healMs <= CONFIRMED_WITHIN_MS ? confirmed.t : healMs;
  const { before, after } = leadership;
  return {
    lost,
    leader: { before: before === null ? null : place(before), after: after === null ? null : place(after) },
    ...(isSynchronous && {
      standbys: { before: listStandbys(first.beganMs), during: listStandbys(duringMs) },
    }),
  };
}
