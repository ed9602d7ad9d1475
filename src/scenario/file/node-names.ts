import { topologyOf, type Topology } from '../../cluster/topology/topology.js';
import { resolveNode, showNodesIn, type NodeNames } from '../../core/node-names.js';
import { peersOf } from '../faults/registry.js';
import { isSelector, listTarget, stepOfTarget, targetsIn } from '../faults/selectors.js';
import { EVERYONE } from '../faults/target-schema.js';
import type { Issue } from './checks/issue.js';
import { describeUnknownNode } from './checks/named-leaders.js';
import { unknownTarget } from './checks/targets.js';
import type { Scenario, Step } from './schema.js';
import { singleSteps } from './steps.js';

/** A key of a scenario that names nodes. */
interface Naming {
  holder: object;
  key: string;
  path: Issue['path'];
}

/**
 * Replaces the user's names of nodes in a scenario by those of the test cluster, and returns the names that fit no node.
 * `isTyped`: a person wrote it, so a name that both sides have is the user's. Otherwise it is ours.
 */
export async function resolveNodeNames(
  scenario: Scenario,
  { isTyped, hasOwnFirstLeader = false }: { isTyped: boolean; hasOwnFirstLeader?: boolean },
): Promise<Issue[]> {
  const { stack, expect, steps } = scenario;
  if (!stack.nodeNames) return [];
  const namings = [
    ...listNamings(steps),
    { holder: expect, key: 'winner', path: ['expect', 'winner'] },
    ...(hasOwnFirstLeader ? [{ holder: stack, key: 'firstLeader', path: ['stack', 'firstLeader'] }] : []),
  ];
  const context = { topology: await topologyOf(stack), names: stack.nodeNames, isTyped };
  return namings.flatMap((naming) => resolveNaming(naming, context));
}

/** The same for one step that a test has typed. */
export function resolveStepNames(step: Step, topology: Topology, names: NodeNames): Issue[] {
  return names ? listNamings([step]).flatMap((one) => resolveNaming(one, { topology, names, isTyped: true })) : [];
}

/** Gives the user's names to the nodes in the issues of a resolved scenario. Those of a stack quote its own keys. */
export function showNodesInIssues(issues: readonly Issue[], names: NodeNames): Issue[] {
  return issues.map((issue) => {
    const [section, key] = issue.path;
    return section === 'stack' && key !== 'firstLeader'
      ? issue
      : { ...issue, message: showNodesIn(issue.message, names) };
  });
}

function listNamings(steps: Scenario['steps']): Naming[] {
  return singleSteps(steps).flatMap(({ step, path }) => {
    const peers = 'fault' in step ? peersOf(step).map(({ key }) => key) : [];
    return ['target', 'lead', ...peers].map((key) => ({ holder: step, key, path: [...path, key] }));
  });
}

function resolveNaming(
  { holder, key, path }: Naming,
  { topology, names, isTyped }: { topology: Topology; names: NodeNames; isTyped: boolean },
): Issue[] {
  const written: unknown = Reflect.get(holder, key);
  if (typeof written !== 'string') return [];
  const isNode = (name: string): boolean => topology.services.some((one) => one.name === name);
  const issues: Issue[] = [];
  const resolved = targetsIn(written).map((name) => {
    const isStep = path[0] === 'steps';
    const isRole = isStep && (isSelector(name) || name === EVERYONE || stepOfTarget(name) !== null);
    if (isRole || (!isTyped && isNode(name))) return name;
    const node = resolveNode(name, names);
    if (node !== undefined && isNode(node)) return node;
    const members = topology.services.filter(({ role }) => role === 'patroni').map((one) => one.name);
    issues.push({
      path,
      message: isStep ? unknownTarget(name, topology, names) : describeUnknownNode(name, members, names),
    });
    return name;
  });
  Reflect.set(holder, key, listTarget(resolved));
  return issues;
}
