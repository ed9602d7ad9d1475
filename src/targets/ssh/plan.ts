import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import { isDcs } from '../../cluster/components/dcs-models.js';
import type { DrillHost } from '../../cluster/components/host.js';
import { NotPossibleError } from '../../core/errors.js';
import { drillOf, notOnHosts, type HostAction } from '../../scenario/faults/on-host/action.js';
import { actionOf } from '../../scenario/faults/on-host/prepare.js';
import { isSelector, stepOfTarget, targetsIn } from '../../scenario/faults/selectors.js';
import { EVERYONE } from '../../scenario/faults/target-schema.js';
import { isSameRef } from '../../infra/remote/remote.js';
import { roleOf } from '../../scenario/file/checks/targets.js';
import { hasData } from '../../scenario/file/data.js';
import type { FaultStep, Scenario } from '../../scenario/file/schema.js';
import { isFault, isHealOf, singleSteps } from '../../scenario/file/steps.js';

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
  /** The other users of the host or of the DCS whom it can hurt, and the units of others that it can stop. */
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
  const plan = possibleFaults(scenario, cluster, notOnHosts).map((fault) => {
    const { node, step, tag, peers } = fault;
    const action = actionOf(node, step, { cluster, tag, peers });
    const host = drillOf(node, cluster)?.host;
    return { ...fault, action, hurts: action && host ? hurtBy(action, host) : [] };
  });
  refuseEarlyReturn(scenario, plan);
  return plan;
}

function hurtBy({ isWholeHost, hits = [], alsoStops = [], resets = [] }: HostAction, host: DrillHost): string[] {
  const { onHost, inDcs } = host.others;
  const whole = [...(isWholeHost ? [host] : []), ...resets];
  return [
    ...whole.flatMap(({ others }) => [...others.onHost, ...others.inDcs]),
    ...hits.flatMap(({ name }) => (isDcs(name) ? inDcs : name === 'patroni' ? [] : onHost)),
    ...alsoStops.filter((name) => !host.programs.some(({ unit }) => unit === name)),
  ];
}

/** A heal that starts keepalived on a host that another fault still cuts off would draw the virtual IP there. */
function refuseEarlyReturn({ steps }: Scenario, plan: readonly PlannedFault[]): void {
  let inForce: PlannedFault[] = [];
  for (const { step, index } of singleSteps(steps)) {
    const healed = inForce.filter((fault) => isHealOf(step, fault.step.id));
    inForce = [...inForce.filter((one) => !healed.includes(one)), ...plan.filter((fault) => fault.step === step)];
    const isCutOff = ({ node }: PlannedFault): boolean =>
      inForce.some((cut) => cut.action?.withdraws && isSameRef(cut.node.ref, node.ref));
    if (healed.some((fault) => fault.action?.hits?.some(({ virtualIps }) => virtualIps) && isCutOff(fault)))
      throw notOnHosts(`the heal in step ${index + 1} could give a virtual IP to a host that is still cut off`);
  }
}

/** The others whom a plan can hurt, and whose consent was not given. */
export function lackingConsent(plan: readonly PlannedFault[], consent: readonly string[]): string[] {
  return [...new Set(plan.flatMap(({ hurts }) => hurts))].filter((name) => !consent.includes(name));
}

/** @throws NotPossibleError as `planOnHosts`, and where others would be hurt without their consent. */
export function requireFitOnHosts(scenario: Scenario, cluster: Parameters<typeof planOnHosts>[1]): void {
  const { consent = [] } = cluster.drill ?? {};
  const plan = planOnHosts(scenario, cluster);
  const lacking = lackingConsent(plan, consent);
  if (lacking.length === 0) return;
  const notes = plan.find(({ hurts }) => hurts.some((name) => lacking.includes(name)))?.action?.notes ?? [];
  throw new NotPossibleError(
    [`it would also hit ${lacking.join(', ')}, with which the cluster shares its DCS or hosts`, ...notes].join('; '),
    {
      code: 'NOT_ALLOWED',
      hint: `If they may be hit, name them too: --allow-faults ${[...consent, ...lacking].join(',')}`,
    },
  );
}
