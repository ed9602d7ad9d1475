import { CONSUMER_MODELS, CONSUMER_NAMES } from '../../../cluster/components/consumer-models.js';
import { DCS_MODELS, DCS_NAMES, DCS_OF_PODS, isDcs, type DcsName } from '../../../cluster/components/dcs-models.js';
import { PROXY_MODELS, PROXY_NAMES } from '../../../cluster/components/router-models.js';
import { didYouMean, oneOf } from '../../../core/nearest.js';
import { faultOf, peersOf } from '../../faults/registry.js';
import { isDrawn, isSelector, SELECTORS, stepOfTarget, targetsIn, type Selector } from '../../faults/selectors.js';
import { EVERYONE } from '../../faults/target-schema.js';
import type { Topology } from '../../../cluster/topology/topology.js';
import type { NodeRole } from '../../../cluster/components/cluster.js';
import type { FaultStep, Scenario } from '../schema.js';
import { singleSteps, stepsByTarget, type NumberedStep } from '../steps.js';
import type { Issue, StackContext } from './issue.js';
import { settingsAfter } from './configure.js';
import type { StackSettings } from '../../../cluster/components/settings.js';
import { stepTraits } from '../../steps/registry.js';
import { atSite, hasSites, isSite } from '../../../cluster/components/sites.js';

/** The role that each selector picks from, and how many nodes of that role it needs to make sense. */
const NEEDS: Readonly<Record<Selector, { role: Exclude<NodeRole, DcsName> | 'dcs' | 'vip' | 'sites'; count: number }>> =
  {
    leader: { role: 'patroni', count: 1 },
    'old-leader': { role: 'patroni', count: 2 },
    'any-replica': { role: 'patroni', count: 2 },
    'all-replicas': { role: 'patroni', count: 2 },
    'sync-standby': { role: 'patroni', count: 2 },
    'async-standby': { role: 'patroni', count: 3 },
    'most-lagging': { role: 'patroni', count: 2 },
    'read-replica': { role: 'patroni', count: 2 },
    'remote-replica': { role: 'patroni', count: 2 },
    'commit-standby': { role: 'patroni', count: 2 },
    'dcs-leader': { role: 'dcs', count: 1 },
    'dcs-follower': { role: 'dcs', count: 2 },
    'dcs-majority': { role: 'dcs', count: 1 },
    'all-dcs': { role: 'dcs', count: 1 },
    haproxy: { role: 'haproxy', count: 1 },
    'active-haproxy': { role: 'haproxy', count: 1 },
    'vip-holder': { role: 'vip', count: 1 },
    'vip-standby': { role: 'vip', count: 1 },
    'standby-leader': { role: 'sites', count: 1 },
    'standby-replicas': { role: 'sites', count: 1 },
    'first-site': { role: 'sites', count: 1 },
    'second-site': { role: 'sites', count: 1 },
  };

const ROLE_NAMES: Readonly<Record<NodeRole, string>> = {
  patroni: 'a Patroni node',
  ...byName([...DCS_NAMES, DCS_OF_PODS], (name) => `a node of ${DCS_MODELS[name].title}`),
  ...byName(PROXY_NAMES, (name) => PROXY_MODELS[name].title),
  client: 'a client',
  ...byName(CONSUMER_NAMES, (name) => CONSUMER_MODELS[name].title),
};

function byName<Name extends string>(names: readonly Name[], title: (name: Name) => string): Record<Name, string> {
  return Object.fromEntries(names.map((name) => [name, title(name)])) as Record<Name, string>;
}

/** The role of the target; undefined when the topology has no such node. */
export function roleOf(target: string, topology: Topology): NodeRole | undefined {
  if (!isSelector(target)) return topology.services.find(({ name }) => name === target)?.role;
  const { role: needed, count } = NEEDS[target];
  if (needed === 'sites') return hasSites(topology.services) ? 'patroni' : undefined;
  if (needed === 'vip') return roleOfMovingAddress(topology);
  const role = needed === 'dcs' ? dcsOf(topology) : needed;
  const { nodes } = atSite({ nodes: topology.services });
  return nodes.filter((service) => service.role === role).length >= count ? role : undefined;
}

/** The role of the nodes that may have the first moving address of a topology. */
function roleOfMovingAddress({ routes, services }: Topology): NodeRole | undefined {
  const route = Object.values(routes).find(({ vip, write }) => (vip ?? write.address) !== undefined);
  if (!route) return undefined;
  return route.service === undefined ? 'patroni' : services.find(({ name }) => name === route.service)?.role;
}

/** The role of the DCS that the topology has. */
function dcsOf({ services }: Topology): DcsName | undefined {
  return services.map(({ role }) => role).find(isDcs);
}

/** Targets that the topology does not have, or on which the fault has no effect. */
export function targetIssues(scenario: Scenario, context: StackContext): Issue[] {
  const issues = stepsByTarget(scenario.steps).flatMap(({ step, path, index }) => {
    const { faults = [], action } = stepTraits(step);
    const stack = { topology: context.topology, settings: settingsAfter(index, scenario, context) };
    if (action?.target === undefined) return faults.flatMap((fault) => faultIssues(fault, path, stack));
    return nodeIssues(
      action.target,
      [...path, 'lead' in step ? 'lead' : 'target'],
      action.needsPatroni === true,
      stack,
    );
  });
  const steps = singleSteps(scenario.steps);
  const ofHosts = scenario.stack.project ? steps.flatMap(refuseStopOfHost) : [];
  return [...steps.flatMap((numbered) => listIssues(numbered, context.topology)), ...issues, ...ofHosts];
}

/** A stop reaches one unit or container, and the plan that a user consents to would name only that. */
function refuseStopOfHost({ step, path }: NumberedStep): Issue[] {
  const stopsHost = 'fault' in step && faultOf(step).waitsForStop && 'wholeHost' in step && step.wholeHost === true;
  const message = 'expected a test cluster for the stop of a whole host; on your own, list its programs as the target';
  return stopsHost ? [{ path: [...path, 'wholeHost'], message }] : [];
}

/** Lists where only one node makes sense, and lists that ask for more nodes than there are. */
function listIssues({ step, path }: NumberedStep, topology: Topology): Issue[] {
  const { action, faults: [fault] = [] } = stepTraits(step);
  const issues: Issue[] = [];
  const add = (key: string, message: string): void => void issues.push({ path: [...path, key], message });
  if ('candidate' in step && targetsIn(step.candidate ?? '').length > 1)
    add('candidate', 'expected one node, got a list');
  const targets = targetsIn((fault ?? action)?.target ?? '');
  if (targets.length < 2) return issues;
  const site = targets.find(isSite);
  if (site) add('target', `expected a step of its own for a site, got ${site} in a list`);
  if (action?.config) add('target', 'expected one site for the dynamic configuration, got a list');
  const drawn = targets.find(isDrawn);
  const role = drawn === undefined ? undefined : roleOf(drawn, topology);
  if (role === undefined) return issues;
  const wanted = targets.filter((one) => isDrawn(one) && roleOf(one, topology) === role).length;
  const followers = atSite({ nodes: topology.services }).nodes.filter((node) => node.role === role).length - 1;
  if (wanted > followers) add('target', `expected at most ${followers} of ${drawn}, as the stack has, got ${wanted}`);
  return issues;
}

/** The stack as a step finds it. */
interface StackAtStep {
  topology: Topology;
  settings: StackSettings;
}

function nodeIssues(target: string, path: Issue['path'], needsPatroni: boolean, stack: StackAtStep): Issue[] {
  const listed = targetsIn(target);
  if (listed.length > 1) return listed.flatMap((one) => nodeIssues(one, path, needsPatroni, stack));
  const { topology, settings } = stack;
  const issues: Issue[] = [];
  const role = roleOf(target, topology);
  // checks/sequence.ts reports references to missing steps.
  if (role === undefined && stepOfTarget(target) === null)
    issues.push({ path, message: unknownTarget(target, topology) });
  if ((target === 'sync-standby' || target === 'async-standby') && !settings.synchronousMode) {
    issues.push({ path, message: `expected synchronousMode: true in stack.settings for target ${target}, got false` });
  }
  if (needsPatroni && role !== undefined && role !== 'patroni') {
    issues.push({ path, message: `expected ${ROLE_NAMES.patroni}, got ${target}` });
  }
  return issues;
}

function faultIssues(step: FaultStep, path: Issue['path'], stack: StackAtStep): Issue[] {
  const { topology, settings } = stack;
  const peers = peersOf(step).filter((named) => named.peers !== EVERYONE || named.key === 'candidate');
  const issues = [{ key: 'target', peers: step.target }, ...peers].flatMap(({ key, peers: target }) =>
    nodeIssues(target, [...path, key], key === 'candidate', stack),
  );
  const role = roleOf(step.target, topology);
  const fault = faultOf(step);
  if (role !== undefined && fault.targets !== 'any' && !fault.targets.includes(role)) {
    const expected = oneOf(fault.targets.map((allowed) => ROLE_NAMES[allowed]));
    issues.push({
      path: [...path, 'target'],
      message: `expected ${expected} for ${step.fault}, got ${step.target}`,
    });
  }
  const problems = fault.problems?.(step, { role, settings, topology }) ?? [];
  issues.push(...problems.map(({ key, message }) => ({ path: [...path, key], message })));
  return issues;
}

function unknownTarget(target: string, topology: Topology): string {
  if (isSelector(target) && NEEDS[target].role === 'sites')
    return `expected topology standby-cluster for ${target}, got ${topology.name}`;
  if (/^all(-nodes)?$/.test(target))
    return `expected a role or a node, got ${target}: for every PostgreSQL, write [leader, all-replicas]`;
  const exists = (selector: Selector) => roleOf(selector, topology) !== undefined;
  const nodes = topology.services.map(({ name }) => name);
  const known = [...new Set([...SELECTORS.filter(exists), ...nodes])];
  const near = didYouMean(target, [...new Set([...known, ...SELECTORS.filter(exists)])]);
  const expected = `expected a target of topology ${topology.name}`;
  return near === '' ? `${expected} (${known.join(', ')}), got ${target}` : `${expected}, got ${target}${near}`;
}
