import type { Cluster, StackNode } from '../components/cluster.js';
import { isDcs } from '../components/dcs-models.js';
import { NotPossibleError } from '../core/errors.js';
import { drillOf, notOnHosts, type HostAction } from '../faults/on-host/action.js';
import { actionOf } from '../faults/on-host/prepare.js';
import { isSelector, stepOfTarget, targetsIn } from '../faults/selectors.js';
import { EVERYONE } from '../faults/target-schema.js';
import { roleOf } from '../scenario/checks/targets.js';
import { hasData } from '../scenario/data.js';
import type { FaultStep, Scenario } from '../scenario/schema.js';
import { isFault, singleSteps } from '../scenario/steps.js';

/** A fault of a scenario on one of the nodes that its target can stand for. */
export interface PossibleFault {
  /** Of the step, from 1. */
  number: number;
  step: FaultStep;
  node: StackNode;
  tag: string;
  peers: StackNode[];
}

export interface PlannedFault extends PossibleFault {
  /** Null: a request to Patroni's REST API. */
  action: HostAction | null;
  /** The other users of the host or of the DCS whom it can hurt. */
  hurts: string[];
}

/** These change nothing on a host. */
const HARMLESS_STEPS = ['heal', 'wait', 'waitForLog'];

/**
 * The faults of a scenario. Roles move, so there is one for every node that can have the role.
 * @throws the error of `refusal` for a scenario that has more than faults.
 */
export function possibleFaults(
  scenario: Scenario,
  cluster: Pick<Cluster, 'nodes' | 'topology'>,
  refusal: (reason: string) => Error,
): PossibleFault[] {
  if (scenario.clients?.length || hasData(scenario.stack)) throw refusal('drivers and loads of your own need Docker');
  const steps = singleSteps(scenario.steps);
  const other = steps.find((one) => !isFault(one) && !HARMLESS_STEPS.some((name) => name in one.step));
  if (other) throw refusal(`step ${other.index + 1} is no fault, so nothing there could undo it by itself`);
  const faults = steps.filter(isFault);
  const candidates = (target: string): StackNode[] => {
    if (targetsIn(target).length > 1) return [...new Set(targetsIn(target).flatMap(candidates))];
    const earlier = faults.find(({ step }) => step.id === stepOfTarget(target));
    if (earlier) return candidates(earlier.step.target);
    const role = roleOf(target, cluster.topology);
    return cluster.nodes.filter((node) => (isSelector(target) ? node.role === role : node.name === target));
  };
  return faults.flatMap(({ step, index }) =>
    candidates(step.target).map((node) => {
      const tag = `${String(index + 1).padStart(4, '0')}_RUN`;
      const peers = 'from' in step && step.from !== EVERYONE ? candidates(step.from) : [];
      return { number: index + 1, step, node, tag, peers };
    }),
  );
}

/**
 * All that a scenario may do to the hosts.
 * @throws NotPossibleError with the reason, if any of it cannot be done there.
 */
export function planOnHosts(
  scenario: Scenario,
  cluster: Pick<Cluster, 'nodes' | 'drill' | 'topology'>,
): PlannedFault[] {
  return possibleFaults(scenario, cluster, notOnHosts).map((fault) => {
    const { node, step, tag, peers } = fault;
    const action = actionOf(node, step, { cluster, tag, peers });
    const { onHost = [], inDcs = [] } = drillOf(node, cluster)?.host.others ?? {};
    const ofProgram = isDcs(node.role) || ('process' in step && step.process === 'consul-agent') ? inDcs : [];
    const isProxy = action !== null && node.role !== 'patroni' && !isDcs(node.role);
    const hurts = action?.isWholeHost ? [...onHost, ...inDcs] : [...ofProgram, ...(isProxy ? onHost : [])];
    return { ...fault, action, hurts };
  });
}

/** The others whom a plan can hurt, and whose consent was not given. */
export function lackingConsent(plan: readonly PlannedFault[], consent: readonly string[]): string[] {
  return [...new Set(plan.flatMap(({ hurts }) => hurts))].filter((name) => !consent.includes(name));
}

/** @throws NotPossibleError as `planOnHosts`, and where others would be hurt without their consent. */
export function requireFitOnHosts(scenario: Scenario, cluster: Parameters<typeof planOnHosts>[1]): void {
  const { consent = [] } = cluster.drill ?? {};
  const lacking = lackingConsent(planOnHosts(scenario, cluster), consent);
  if (lacking.length === 0) return;
  throw new NotPossibleError(
    `it would also hit ${lacking.join(', ')}, with which the cluster shares its DCS or hosts`,
    {
      code: 'NOT_ALLOWED',
      hint: `If they may be hit, name them too: --allow-faults ${[...consent, ...lacking].join(',')}`,
    },
  );
}
