import type { RunResult } from '../../explain/run-result.js';
import type { NodeInSite, SiteCourse } from '../../explain/site-course.js';
import type { Measurement } from '../document/model.js';

/** What the sites did: which was lost, where the leader went, and for which standbys commits waited. */
export function listSiteRows({ sites }: RunResult): Measurement[] {
  if (!sites) return [];
  const { lost, leader, standbys } = sites;
  return [
    ...lost.map(({ site, nodes }) => ({ name: 'lost site', text: `${site}, with ${nodes.join(', ')}` })),
    ...(leader.before ? [{ name: "leader's site", text: describeLeader(leader.before, leader.after) }] : []),
    ...(standbys ? [{ name: 'sync standby', text: describeStandbys(standbys) }] : []),
  ];
}

function formatNode({ node, site }: NodeInSite): string {
  return `${node} in ${site ?? 'no site'}`;
}

function describeLeader(before: NodeInSite, after: NodeInSite | null): string {
  if (before.node === after?.node) return `${formatNode(before)}, before and after`;
  return `${formatNode(before)}, then ${after ? formatNode(after) : 'no leader'}`;
}

function describeStandbys({ before, during }: NonNullable<SiteCourse['standbys']>): string {
  const [first, then] = [before, during].map((nodes) => nodes.map(formatNode).join(' and ') || 'none');
  return first === then ? `${first}, also during the fault` : `${first}, then ${then}`;
}
