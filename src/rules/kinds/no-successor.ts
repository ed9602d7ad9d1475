import { formatNodes } from '../../deployment/describe.js';
import { byHand, switchTag } from '../../cluster/source/edit.js';
import { findSettings, applyDelayOf, type Files } from '../../deployment/files.js';
import { requirement, type Fix } from '../../deployment/fix.js';
import { leaderOf, type ClusterState } from '../cluster-state.js';
import { candidatesOf } from '../eligibility.js';
import type { Configuration, ConfiguredNode } from '../../verdict/hazards/promises.js';
import { failing, inAnyDrill, rule, type Found } from '../rule.js';

const title = 'No replica may take over';
const severity = 'no-failover';

export const noSuccessor = rule('no-successor', ({ live, configuration, promises, files }) => {
  if (live) return ofRunning(live.cluster);
  if (promises.failsOver) return undefined;
  const symptoms = [
    { harm: 'outage', when: ['leader-gone', 'handover'], lastsUntilHeal: true } as const,
    failing('answers'),
    ...inAnyDrill('no-lead', 'no-cluster'),
  ];
  const why = explain(promises.leaderWithoutSuccessor, configuration);
  const logged = /waiting for leader to bootstrap/;
  return { title, severity, ...why, symptoms, logged, rulesOut: 'rto', fix: freeTwoNodes(configuration, files) };
});

function ofRunning(cluster: ClusterState): Found | undefined {
  if (!leaderOf(cluster) || candidatesOf(cluster).some(({ obstacle }) => obstacle === null)) return undefined;
  const what = cluster.isStandbyCluster ? 'there would be no leader' : 'writes would be down';
  const text = `no replica is eligible: if the leader died, ${what} until a person acts`;
  return { title, severity, text, whyNoFix: 'The fix depends on what keeps each replica out.' };
}

function explain(leader: ConfiguredNode | undefined, { nodes, patroni }: Configuration): Pick<Found, 'text' | 'cause'> {
  if (!leader) return { text: 'no node may take over: each has nofailover, or a failover_priority of 0' };
  const start = `no node can take over from ${leader.label}`;
  if (nodes.length === 1) return { text: `${start}: it has no replica` };
  if (!patroni.synchronousMode) return { text: `${start}: every replica has nofailover` };
  const replicas = nodes.filter((node) => node !== leader);
  const standby = replicas.find(({ tags }) => !tags.nosync && !tags.nostream);
  if (!standby) {
    const tags = (['nosync', 'nostream'] as const).filter((tag) => replicas.some((node) => node.tags[tag]));
    const node = replicas.find((one) => one.tags.nostream)?.name;
    const text = `${start}: every replica has ${tags.join(' or ')}`;
    return node === undefined ? { text } : { text, cause: { of: 'node', node, path: ['tags', 'nostream'] } };
  }
  return {
    text: `${start}: its synchronous standby ${standby.label} has nofailover, and only that one may be promoted`,
    cause: { of: 'node', node: standby.name, path: ['tags', 'nofailover'] },
  };
}

/** Two nodes that can succeed each other, with the fewest changes. A delayed replica is never one of them. */
function freeTwoNodes({ nodes, patroni }: Configuration, files: Files | undefined): Fix {
  const obstaclesOf = ({ tags }: ConfiguredNode): ('nofailover' | 'nosync')[] =>
    (['nofailover', 'nosync'] as const).filter((tag) => tags[tag] && (tag === 'nofailover' || patroni.synchronousMode));
  const rank = (node: ConfiguredNode): number => Number(node.tags.nofailover) + obstaclesOf(node).length;
  const pair = nodes
    .filter(({ name, tags }) => !tags.nostream && !(files && applyDelayOf(files, name)))
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, 2);
  const edits = pair.flatMap((node) =>
    obstaclesOf(node).map((tag) => switchTag(files && findSettings(files, node.name).tags, node.name, tag, false)),
  );
  if (pair.length < 2)
    return {
      edits: [
        byHand(
          'add replicas until two nodes stream without a delay and can become the leader, and list them in each pg_hba and proxy',
        ),
        ...edits,
      ],
      preconditions: [requirement('Each has a host of its own that can carry the load of the leader.')],
      cost: 'The leader sends each a copy of all data.',
    };
  const freed = formatNodes(pair.filter((node) => rank(node) > 0));
  return {
    edits,
    preconditions: [
      requirement(`The reason for the tag is gone: clients reach ${freed}, which can carry the load of the leader.`),
    ],
    cost: `${freed} may become the leader${patroni.synchronousMode ? ', or the standby for which commits wait' : ''}.`,
  };
}
