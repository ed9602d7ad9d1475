import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import type { DrillPods } from '../../cluster/components/pods.js';
import { messageOf, NotPossibleError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { notOnPods, replaces, type PodAction } from '../../scenario/faults/on-pod/action.js';
import { podActionOf } from '../../scenario/faults/on-pod/prepare.js';
import {
  guardedIn,
  reachCommand,
  removalRequest,
  toolsContainer,
  toolsRequest,
} from '../../scenario/faults/on-pod/requests.js';
import { isSelector, targetsIn } from '../../scenario/faults/selectors.js';
import { LEASE_S, RENEW_EVERY_MS } from '../../scenario/faults/guard.js';
import { fullPath, type ApiRequest } from '../../infra/remote/kube/api.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { topologyOfProject } from '../../cluster/topology/project.js';
import type { FoundProject } from '../compose/project.js';
import { merged, TABLES, type DryRun, type PlannedCommands } from '../ssh/dry-run.js';
import { possibleFaults, type PossibleFault } from '../ssh/plan.js';
import { isHealOf } from '../../scenario/file/steps.js';
import { stepTraits } from '../../scenario/steps/registry.js';

type OnPods = Pick<Cluster, 'nodes' | 'topology'> & { pods: DrillPods };

/**
 * All that a scenario may do to the pods. Null: a request to Patroni's REST API.
 * @throws NotPossibleError with the reason, if any of it cannot be done there.
 */
export function planOnPods(scenario: Scenario, cluster: OnPods): (PossibleFault & { action: PodAction | null })[] {
  return possibleFaults(scenario, cluster, notOnPods).map((fault) => {
    const action = podActionOf(fault.node, fault.step, { ...cluster, ...fault });
    if (action?.by === 'deletion' && isHeld(fault, scenario))
      throw notOnPods(`a deleted pod returns at once, so step ${fault.number} could not keep it down`);
    const obstacle = action && replaces(action, fault.node) ? whyNotRemoved(fault, action, cluster.pods) : undefined;
    if (obstacle !== undefined) throw notOnPods(obstacle);
    return { ...fault, action };
  });
}

/**
 * Only the first step is known to hit a present holder of its role. A disruption budget selects by role too, so the
 * present holder answers for later ones. Each step asks again about the pod that it does hit.
 */
function whyNotRemoved({ number, step, node }: PossibleFault, { by }: PodAction, pods: DrillPods): string | undefined {
  const member = pods.members[node.name];
  const hasRole = targetsIn(step.target).some((target) => {
    if (!isSelector(target)) return target === node.name;
    return (target === 'leader') === member?.isLeader;
  });
  const replaced = hasRole || number > 1 ? member?.whyNotReplaced : undefined;
  return replaced ?? (hasRole && by === 'eviction' ? member?.whyNotEvicted : undefined);
}

/** Whether the scenario counts on its fault lasting beyond a failover. */
function isHeld({ step, number }: PossibleFault, { steps }: Scenario): boolean {
  const next = steps[number];
  const { hold } = stepTraits(step);
  return (hold !== undefined && hold.until !== 'until-failover') || (next !== undefined && !isHealOf(next, step.id));
}

/** What `--dry-run` prints. `reading`: the commands that found the cluster, and that follow it. */
export function dryRunOnPods(
  scenarios: readonly Scenario[],
  project: FoundProject & { pods: DrillPods },
  reading: PlannedCommands[],
): DryRun {
  const { pods, scope } = project;
  const cluster = { ...project, topology: topologyOfProject(project.description) };
  const { ref, manifest } = pods.client;
  const stepsOf = (scenario: Scenario): DryRun['scenarios'][number] => {
    try {
      const steps = planOnPods(scenario, cluster).flatMap(({ number, step, node, tag, action }) =>
        commandsOf(node, action, tag, pods).map(([where, purpose, commands]) => ({
          hosts: [where],
          purpose: `step ${number}, ${'operation' in step ? step.operation : step.fault} of ${step.target}: ${purpose}`,
          commands,
        })),
      );
      return { name: scenario.name, skipped: null, steps: merged(steps) };
    } catch (error) {
      if (!(error instanceof NotPossibleError)) throw error;
      return { name: scenario.name, skipped: messageOf(error), steps: [] };
    }
  };
  const create = shown({ method: 'POST', path: 'pods', body: manifest }, pods);
  const remove = shown(removalRequest('deletion', ref.pod ?? '', 'UID'), pods);
  return {
    cluster: scope,
    consent: [scope],
    always: [
      ...reading,
      { hosts: [API], purpose: 'create the pod of the load, in which the same relay runs', commands: create },
      TABLES,
      { hosts: [API], purpose: 'delete it at the end', commands: remove },
    ],
    scenarios: scenarios.map(stepsOf),
  };
}

const API = 'the API';

function shown({ method, path, body }: ApiRequest, { client }: DrillPods): string {
  return `${method} ${fullPath(client.ref.access, path)} ${JSON.stringify(body)}`;
}

function commandsOf(
  { name }: StackNode,
  action: PodAction | null,
  tag: string,
  pods: DrillPods,
): [where: string, purpose: string, commands: string][] {
  if (!action) return [[name, 'no command', '# one POST to the REST API of its Patroni']];
  if (action.by === 'lab') return [['this machine', `inject on ${name}, and heal`, `${action.off}\n${action.on}`]];
  if (action.by === 'kill') return [[name, 'inject', action.script]];
  if (!('scripts' in action))
    return [[API, `${action.by} of ${name}`, shown(removalRequest(action.by, name, 'UID'), pods)]];
  const { inject, release } = guardedIn(action.scripts, tag);
  const arm = `take a lease of ${LEASE_S} s, which is renewed every ${RENEW_EVERY_MS / 1000} s; arm the undo; inject`;
  if (action.by !== 'rules')
    return [
      [name, arm, inject],
      [name, 'heal', release],
    ];
  const tools = `${toolsContainer(tag)} in ${name}`;
  return [
    [API, `add an ephemeral container to ${name}`, shown(toolsRequest(name, pods.toolsImage, tag), pods)],
    [tools, arm, inject],
    [name, 'prove the cut', reachCommand(action.cutFrom).map(shellQuoted).join(' ')],
    [tools, 'heal', release],
  ];
}
