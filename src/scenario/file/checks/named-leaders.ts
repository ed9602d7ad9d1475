import { readTags } from '../../../cluster/components/patroni/tags.js';
import { membersAt } from '../../../cluster/components/sites.js';
import { didYouMean, oneOf } from '../../../core/nearest.js';
import type { Scenario } from '../schema.js';
import type { Issue, StackContext } from './issue.js';
import { nameMembers } from '../../../cluster/topology/member-names.js';

/** A first leader or a winner that the stack does not have, or that no run could bring about. */
export function namedLeaderIssues({ stack: written, expect }: Scenario, { topology }: StackContext): Issue[] {
  const stack = nameMembers(written);
  const [first, { winner, leader }] = [stack.firstLeader, expect];
  const [ofFirst, ofWinner] = [
    ['stack', 'firstLeader'],
    ['expect', 'winner'],
  ];
  const all = topology.services.filter(({ role }) => role === 'patroni').map(({ name }) => name);
  const issues = [...unknownNode(first, membersAt(topology.services), ofFirst), ...unknownNode(winner, all, ofWinner)];
  if (first === undefined) return issues;
  if (readTags(stack.tags?.[first]).nofailover) {
    issues.push({
      path: ofFirst,
      message: `expected a node that can become the leader, got ${first}, whose tags forbid it`,
    });
  }
  if (expect.bootstrap !== undefined) {
    issues.push({
      path: ofFirst,
      message: `expected none, since expect.bootstrap judges an untouched cluster, got ${first}`,
    });
  }
  if (winner !== undefined && leader === (winner === first ? 'changes' : 'stays')) {
    const wanted = leader === 'stays' ? 'the first leader' : 'another node than the first leader';
    issues.push({ path: ofWinner, message: `expected ${wanted}, since the leader ${leader}, got ${winner}` });
  }
  return issues;
}

function unknownNode(name: string | undefined, nodes: readonly string[], path: Issue['path']): Issue[] {
  if (name === undefined || nodes.includes(name)) return [];
  return [{ path, message: describeUnknownNode(name, nodes) }];
}

export function describeUnknownNode(name: string, nodes: readonly string[]): string {
  return `expected a Patroni node (${oneOf(nodes)}), got ${name}${didYouMean(name, nodes)}`;
}
