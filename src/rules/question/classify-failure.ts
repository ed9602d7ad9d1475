import { PROXY_NAMES } from '../../cluster/components/router-models.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import { findPart } from '../../scenario/faults/selectors.js';
import { hitsSite } from '../../scenario/faults/target-schema.js';
import { losesDcs } from '../../scenario/file/departures.js';
import type { FaultStep, Scenario } from '../../scenario/file/schema.js';
import { listFaults, withStepTargets } from '../../scenario/file/steps.js';
import { isLasting, listWithFullHolds, silencesStandby } from '../../scenario/file/worst-case.js';
import type { Situation } from '../rule.js';
import { survives, type Failure } from '../weigh/failure.js';
import type { Standard } from '../weigh/standard.js';
import { listMachines } from '../../cluster/topology/layout.js';
import { nameNode } from '../../core/node-names.js';

/** Returns the steps of a scenario as the rules see them. */
export function classifyFailure(scenario: Scenario, standard: Standard): Failure {
  const faults = listWithFullHolds(withStepTargets(scenario).steps);
  const found = new Set(faults.flatMap((step) => listSituations(step, scenario, standard)));
  for (const step of faults.filter((one) => hitsSite(one) && isLasting(one)))
    found.add(findPart(step.target) === 'leader' ? 'leader-site-lost' : 'other-site-lost');
  const cutsReplication = faults.some((step) => 'from' in step && step.from === 'leader');
  if (cutsReplication && found.has('leader-gone')) found.add('divergence');
  if (scenario.steps.some((step) => 'lead' in step)) found.add('handover');
  if (scenario.acceptance?.needs.includes('second-candidate')) found.add('each-node-leads');
  if (scenario.acceptance?.needs.includes('logical-slot')) found.add('consumer-moves');
  if (found.has('host-lost') && hasDcsBesideNodes(scenario)) found.add('dcs-member-gone');
  return describeFailure([...found], standard);
}

/** Returns the one failure that brings about these situations. */
export function describeFailure(situations: readonly Situation[], standard: Standard): Failure {
  // Failsafe mode keeps a leader without its DCS, but elects no new one.
  const lacksElection =
    situations.includes('leader-gone') &&
    situations.includes('dcs-member-gone') &&
    !standard.promises.dcsSurvivesMember;
  const isSurvived = !lacksElection && situations.every((one) => survives(one, standard));
  return { situations, isSurvived, isOnlyOne: true };
}

/** Whether the hosts that the steps take away have members of the DCS too. */
function hasDcsBesideNodes({ stack, steps }: Scenario): boolean {
  const hitsHosts = listFaults(steps).some((step) => 'wholeHost' in step && step.wholeHost === true);
  const has = (programs: readonly string[], name: string): boolean => programs.some((one) => one.startsWith(name));
  return hitsHosts && listMachines(stack.layout).some((host) => has(host, 'dcs') && has(host, 'patroni'));
}

function listSituations(step: FaultStep, scenario: Scenario, standard: Standard): Situation[] {
  const { nodes, dcsMembers = 0 } = standard.configuration;
  const part = findPart(step.target);
  const { takesNodeAway, keepsDown, killsOnce } = traitsOf(step);
  if (part === 'dcs') {
    if (!isLasting(step)) return ['dcs-stalls'];
    const isOneMember = ['dcs-leader', 'dcs-follower'].includes(step.target);
    if (!isOneMember) return ['dcs-gone'];
    return dcsMembers > 1 ? ['dcs-member-gone'] : ['dcs-member-gone', 'dcs-gone'];
  }
  if (part === 'proxy')
    return [takesNodeAway && ['vip-holder', 'vip-standby'].includes(step.target) ? 'holder-lost' : 'proxy-lost'];
  // A pooler beside PostgreSQL.
  if (PROXY_NAMES.some((name) => name === (keepsDown ?? killsOnce))) return ['proxy-lost'];
  if (part === 'replica' || part === 'sync-standby') return listOfReplica(step);
  // A node that the user names is the leader in the worst case, unless the scenario expects the leader to stay.
  const isNamedNode = nodes.some(({ name }) => nameNode(name, scenario.stack.nodeNames) === step.target);
  if (isNamedNode && scenario.expect.leader === 'stays') return listOfReplica(step);
  return part === 'leader' || isNamedNode ? listOfLeader(step, scenario, standard) : [];
}

function listOfReplica(step: FaultStep): Situation[] {
  if (!isLasting(step)) return [];
  if (!traitsOf(step).takesNodeAway) return ['replica-behind'];
  return ['standby-gone', 'host-lost', ...(silencesStandby(step) ? (['standby-silent'] as const) : [])];
}

function listOfLeader(step: FaultStep, scenario: Scenario, { configuration }: Standard): Situation[] {
  const { failureMode, killsPatroni } = traitsOf(step);
  const { hold } = step;
  const outlastsKey = typeof hold === 'string' ? hold === 'until-failover' : hold.ms >= configuration.patroni.ttlMs;
  const isGone = outlastsKey || scenario.expect.leader === 'changes';
  const silence = silencesStandby(step) ? (['leader-silent'] as const) : [];
  switch (failureMode(configuration.patroni)) {
    case 'gone':
      return isGone ? ['leader-gone', ...silence, 'host-lost'] : ['network-blip'];
    case 'isolated':
      return isGone ? ['leader-gone', 'leader-silent', 'leader-cut', 'host-lost'] : ['network-blip'];
    case 'frozen':
      return isGone ? ['leader-gone', 'patroni-hangs'] : [];
    case 'orphaned':
      return isGone ? ['leader-gone', 'patroni-dies'] : ['patroni-dies'];
    case 'cut-from-dcs':
      return isGone ? ['leader-gone', 'leader-demotes'] : ['dcs-stalls'];
    case 'graceful':
    case 'switchover':
      return ['handover'];
    case 'crash-in-place':
      return ['postgres-dies'];
    case 'crash-failover':
    case 'crash-unstartable':
      return ['leader-gone', 'postgres-dies'];
    case null:
      break;
  }
  const mayFailOver = scenario.departures?.some(({ kind }) => kind === 'leader') === true;
  if (killsPatroni) return [...(mayFailOver ? (['leader-gone'] as const) : []), 'patroni-dies', 'unit-decides'];
  // In failsafe mode, a leader outlasts the loss of its DCS.
  if (losesDcs(step, configuration.dcsMembers ?? 0)) return ['dcs-gone'];
  return hold === 'until-failover' ? ['leader-gone'] : [];
}
