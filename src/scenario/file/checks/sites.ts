import { hasSites, isSite, membersAt, SITES } from '../../../cluster/components/sites.js';
import { faultOf, traitsOf } from '../../faults/registry.js';
import type { FaultStep, Scenario } from '../schema.js';
import { isHealOf, singleSteps, waitsForFailover } from '../steps.js';
import type { Issue, StackContext } from './issue.js';
import { stepTraits } from '../../steps/registry.js';
import { nameNode } from '../../../core/node-names.js';

/** What a stack of two sites cannot do, and steps that do not fit the roles that its sites have by then. */
export function siteIssues(scenario: Scenario, { topology }: StackContext): Issue[] {
  if (!hasSites(topology.services)) return [];
  const { stack, expect } = scenario;
  const issues = stepIssues(scenario);
  const message = `expected a topology of one cluster, got ${topology.name}`;
  if (expect.bootstrap !== undefined) issues.push({ path: ['expect', 'bootstrap'], message });
  if (stack.postgresqlUpgrade !== undefined) issues.push({ path: ['stack', 'postgresqlUpgrade'], message });
  if (membersAt(topology.services, SITES[1]).includes(nameNode(stack.firstLeader ?? '', stack.nodeNames)))
    issues.push({
      path: ['stack', 'firstLeader'],
      message: `expected a node of the first site, got ${stack.firstLeader}`,
    });
  const unknown = membersAt(topology.services, SITES[1]).filter((name) => stack.haproxy?.includes(name) === false);
  if (unknown.length > 0) {
    const missing = `expected a server for each node of the second site, got none for ${unknown.join(', ')}`;
    issues.push({ path: ['stack', 'haproxy'], message: missing });
  }
  return issues;
}

function stepIssues({ steps, rounds }: Scenario): Issue[] {
  const issues: Issue[] = [];
  const primaries = new Set<string>([SITES[0]]);
  let away: FaultStep[] = [];
  for (const { step, path } of singleSteps(steps)) {
    away = away.filter(({ id }) => !isHealOf(step, id));
    const { action } = stepTraits(step);
    if (action?.needsPatroni && !action.config && isSite(action.target ?? ''))
      issues.push({ path: [...path, 'target'], message: `expected a node, got all of ${action.target}` });
    if (action?.config && action.target === undefined && primaries.has(SITES[1]))
      issues.push({ path, message: 'expected a site as the target after a promotion, got none' });
    if ('fault' in step && isSite(step.target)) {
      const { siteBecomes, takesNodeAway } = traitsOf(step);
      const message = problemOf(step, primaries.has(step.target), away);
      if (message !== null) issues.push({ path: [...path, 'target'], message });
      if (siteBecomes === 'primary') primaries.add(step.target);
      if (siteBecomes === 'standby') primaries.delete(step.target);
      if (takesNodeAway) away.push(step);
    }
    if (waitsForFailover(step) && [...primaries].every((site) => away.some(({ target }) => target === site))) {
      const message = 'expected promote-site before until-failover, since no standby cluster promotes itself, got none';
      issues.push({ path: [...path, stepTraits(step).hold?.key ?? ''], message });
    }
  }
  if (rounds > 1 && [...primaries].join() !== SITES[0])
    issues.push({ path: ['rounds'], message: `expected 1, since the sites end in other roles, got ${rounds}` });
  return issues;
}

function problemOf(step: FaultStep, isPrimary: boolean, away: readonly FaultStep[]): string | null {
  const { fault, target } = step;
  const { siteBecomes } = traitsOf(step);
  // A site has nodes of two roles, and no process runs on both.
  if (faultOf(step).targets !== 'any' || 'process' in step) return `expected a node for ${fault}, got all of ${target}`;
  if (siteBecomes === (isPrimary ? 'primary' : 'standby'))
    return `expected a site that is no ${siteBecomes} cluster yet, got ${target}`;
  const isDown = away.some((earlier) => earlier.target === target && traitsOf(earlier).container === 'ended');
  if ('rebuild' in step && step.rebuild && !isDown) return `expected a site that is down for rebuild, got ${target}`;
  return null;
}
