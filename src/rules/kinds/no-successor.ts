import type { Configuration, ConfiguredNode } from '../../judge/promises.js';
import { leaderOf, type ClusterState } from '../cluster-state.js';
import { setTag, type Edit } from '../edit.js';
import { candidatesOf } from '../eligibility.js';
import { FAILOVER_DRILLS, type Fix, type Rule, type Warning } from '../rule.js';

const about = 'no-successor';

export const noSuccessor: Rule = ({ live, configuration, promises: { leaderWithoutSuccessor: leader } }) => {
  if (live) return ofRunning(live.cluster);
  if (!leader) return [];
  const symptoms = [
    { harm: 'outage', drills: [...FAILOVER_DRILLS, 'switchover'], lastsUntilHeal: true },
    { harm: 'failed-check', drills: ['switchover'] },
  ] as const;
  const { why, ...remedy } = remedyFor(leader, configuration);
  return [{ about, text: `no node can take over from ${leader.label}: ${why}`, symptoms, rulesOut: 'rto', ...remedy }];
};

function ofRunning(cluster: ClusterState): Warning[] {
  if (!leaderOf(cluster) || candidatesOf(cluster).some(({ obstacle }) => obstacle === null)) return [];
  const what = cluster.isStandbyCluster ? 'no member would lead' : 'writes would be down';
  return [{ about, text: `no replica is eligible: if the leader died, ${what} until a person acts` }];
}

function remedyFor(
  leader: ConfiguredNode,
  { nodes, patroni }: Configuration,
): { why: string } & Pick<Warning, 'fix' | 'cause'> {
  const replicas = nodes.filter((node) => node !== leader);
  const chosen = replicas.find(({ tags }) => !tags.nofailover) ?? replicas[0];
  if (!chosen) return { why: 'it has no replica' };
  const { name, label, tags } = chosen;
  const mustSync = patroni.synchronousMode && tags.nosync;
  const edits: Edit[] = [
    ...(tags.nofailover ? [setTag(name, 'nofailover', false)] : []),
    ...(mustSync ? [setTag(name, 'nosync', false)] : []),
  ];
  const costs = [tags.nofailover && `${label} may become the leader.`, mustSync && `Commits wait for ${label}.`];
  const fix: Fix = { edits, preconditions: ['The node is fit to lead.'], cost: costs.filter(Boolean).join(' ') };
  const standby = replicas.find((node) => patroni.synchronousMode && !node.tags.nosync);
  if (standby) {
    const why = `its synchronous standby ${standby.label} has nofailover, and only that one may be promoted`;
    return { why, fix, cause: { of: 'node', node: standby.name, path: ['tags', 'nofailover'] } };
  }
  return { why: `every replica has ${patroni.synchronousMode ? 'nosync' : 'nofailover'}`, fix };
}
