import { isConsumer } from '../../../cluster/components/consumer-models.js';
import { isDcs } from '../../../cluster/components/dcs-models.js';
import { peersOf, traitsOf } from '../../faults/registry.js';
import { isSelector, targetsIn } from '../../faults/selectors.js';
import { EVERYONE } from '../../faults/target-schema.js';
import type { Topology } from '../../../cluster/topology/topology.js';
import type { FaultStep, Scenario, Step } from '../schema.js';
import {
  actionSteps,
  isFault,
  isHealOf,
  singleSteps,
  stepsByTarget,
  waitsForFailover,
  type NumberedFault,
} from '../steps.js';
import type { Issue, StackContext } from './issue.js';
import { roleOf } from './targets.js';
import { isSite } from '../../../cluster/components/sites.js';
import { stepTraits } from '../../steps/registry.js';

/** Expectations that contradict the steps or each other, so that no run could meet them. */
export function expectationIssues(scenario: Scenario, { topology }: StackContext): Issue[] {
  const faults = stepsByTarget(scenario.steps).filter(isFault);
  return [
    ...failoverIssues(scenario, faults, topology),
    ...leaderIssues(scenario, faults, topology),
    ...outageIssues(scenario, faults, topology),
    ...rejoinIssues(scenario, faults, topology),
    ...subscriberIssues(scenario, topology),
  ];
}

/** An expectation of a copy that the topology does not have; it would never be judged. */
function subscriberIssues({ expect }: Scenario, { name, services }: Topology): Issue[] {
  if (!expect.subscriber || services.some(({ role }) => isConsumer(role))) return [];
  return [{ path: ['expect', 'subscriber'], message: `expected a topology with a logical subscriber, got ${name}` }];
}

/** Waits for a failover that no step causes; such a wait would end only at its deadline. */
function failoverIssues({ steps }: Scenario, faults: NumberedFault[], topology: Topology): Issue[] {
  const waiting = steps.findIndex(waitsForFailover);
  if (waiting < 0 || changesCluster(steps.slice(0, waiting + 1))) return [];
  if (faults.some(({ step, index }) => index <= waiting && canMoveLeader(step, topology))) return [];
  const found = singleSteps(steps).find(({ step }) => waitsForFailover(step));
  const path = found ? [...found.path, stepTraits(found.step).hold?.key ?? ''] : [];
  return [{ path, message: `expected ${LEADER_FAULT} for until-failover to end, got none` }];
}

/** Whether a step that is no fault may move the leader: nothing is known of what a command does. */
function changesCluster(steps: Scenario['steps']): boolean {
  return actionSteps(steps).some(({ action }) => action.effect !== 'none');
}

function isCommand(step: Step): boolean {
  return 'exec' in step || 'sql' in step;
}

const LEADER_FAULT = 'a fault on the leader or the DCS, by which the leader can lose its key,';

function leaderIssues({ steps, rounds, expect }: Scenario, faults: NumberedFault[], topology: Topology): Issue[] {
  const issues: Issue[] = [];
  const addIssue = (key: string, message: string) => issues.push({ path: ['expect', key], message });
  const waiting = steps.findIndex(waitsForFailover);
  const mayMove = changesCluster(steps) || faults.some(({ step }) => canMoveLeader(step, topology));
  const failovers = singleSteps(steps).filter(({ step }) => 'fault' in step && waitsForFailover(step)).length * rounds;
  if (expect.leader === 'stays' && waiting >= 0) {
    addIssue('leader', `expected changes or any, since step ${waiting + 1} waits until-failover, got stays`);
  }
  if (expect.leader === 'changes' && !mayMove) {
    addIssue('leader', `expected stays or any without ${LEADER_FAULT} got changes`);
  }
  if (expect.timeline === 'same' && (expect.leader === 'changes' || waiting >= 0)) {
    addIssue('timeline', 'expected "+1" or any, since a new leader begins a new timeline, got same');
  }
  // A leader that has lost its key may be promoted again: same leader, new timeline.
  if (expect.timeline === '+1' && expect.leader === 'stays' && failovers === 0 && !mayMove) {
    addIssue(
      'timeline',
      'expected same or any, since only a promotion begins a new timeline and the leader stays, got "+1"',
    );
  }
  if (expect.timeline === '+1' && failovers > 1) {
    addIssue('timeline', `expected any, since each of ${failovers} failovers begins a new timeline, got "+1"`);
  }
  return issues;
}

function outageIssues({ steps, expect }: Scenario, faults: NumberedFault[], topology: Topology): Issue[] {
  const path = ['expect', 'writeOutage'];
  if (expect.writeOutage === 'predicted' && !faults.some(({ step }) => hasBounds(step, topology))) {
    const message = steps.some(isCommand)
      ? 'expected promised, any or a length ("< 30s"), since no rule predicts what a command does, got predicted'
      : 'expected none, any or a length, since no fault on the leader has an outage with bounds, got predicted';
    return [{ path, message }];
  }
  if (expect.writeOutage !== 'none') return [];
  const waiting = steps.findIndex(waitsForFailover);
  const cut = faults.find(({ step }) => step.target === 'leader' && traitsOf(step).takesNodeAway);
  const why =
    expect.leader === 'changes'
      ? 'the leader changes'
      : waiting >= 0
        ? `step ${waiting + 1} waits until-failover`
        : cut && `step ${cut.index + 1} takes the leader away`;
  return why === undefined ? [] : [{ path, message: `expected predicted, any or a length, since ${why}, got none` }];
}

function rejoinIssues(
  { steps, rounds, expect, placement }: Scenario,
  faults: NumberedFault[],
  topology: Topology,
): Issue[] {
  if (!expect.rejoin) return [];
  const addIssue = (message: string) => [{ path: ['expect', 'rejoin'], atKey: true, message }];
  // As the judge has it: a fault on the leader comes first, and then a command, which may cause a failover.
  const first =
    faults.find(({ step }) => mayBeLeader(step.target, topology)) ?? (steps.some(isCommand) ? null : faults[0]);
  if (first === undefined) return addIssue('expected a fault or a command after which a node can rejoin, got none');
  const isOnLeadersHost =
    first?.step.target === 'vip-holder' && placement?.target === 'leader' && placement.virtualIp === 'same-host';
  if (first && !isOnLeadersHost && roleOf(first.step.target, topology) !== 'patroni') {
    return addIssue(
      `expected a Patroni node as the first target, since rejoin is about PostgreSQL, got ${first.step.target}`,
    );
  }
  if (typeof expect.rejoin === 'string' && rounds > 1)
    return addIssue(`expected one round, since a node that never rejoins is missing in the next, got ${rounds}`);
  const { means, notBefore, within } = typeof expect.rejoin === 'string' ? {} : expect.rejoin;
  if (notBefore && within && notBefore.ms >= within.ms) {
    const message = `expected less than within (${within.text}), got ${notBefore.text}: nothing could be both`;
    return [{ path: ['expect', 'rejoin', 'notBefore'], message }];
  }
  if (!first || !traitsOf(first.step).healable) return [];
  const { step, index } = first;
  const healed = steps.slice(index + 1).some((later) => isHealOf(later, step.id));
  if (!healed)
    return addIssue(
      `expected a heal of step ${index + 1} for its target to rejoin after, got none: add \`- heal: all\``,
    );
  if (means === 'rewind' && expect.timeline === 'same') {
    const message =
      'expected restart, basebackup or any, since pg_rewind needs another timeline and it stays, got rewind';
    return [{ path: ['expect', 'rejoin', 'means'], message }];
  }
  return [];
}

/** Whether the target is the leader, or a node named in the scenario that may be the leader at that time. */
function mayBeLeader(target: string, topology: Topology): boolean {
  return target === 'leader' || isSite(target) || (!isSelector(target) && roleOf(target, topology) === 'patroni');
}

/** Whether there are rules for the length of the outage (judge/bounds), with some settings. */
function hasBounds(step: FaultStep, topology: Topology): boolean {
  const { failureMode } = traitsOf(step);
  const settings = [false, true].map((failsafeMode) => ({ failsafeMode, primaryStartTimeoutMs: 300_000 }));
  return (
    !isSite(step.target) && mayBeLeader(step.target, topology) && settings.some((some) => failureMode(some) !== null)
  );
}

/** Whether the fault may cost the leader its key. Losing only its replicas does not (Patroni #1347). */
function canMoveLeader(step: FaultStep, topology: Topology): boolean {
  const dcs = (target: string) => isDcs(roleOf(target, topology));
  if (!traitsOf(step).canMoveLeader) return false;
  const peers = peersOf(step).flatMap((named) => (named.key === 'candidate' ? [] : targetsIn(named.peers)));
  if (peers.length === 0 || peers.includes(EVERYONE)) return mayBeLeader(step.target, topology) || dcs(step.target);
  return peers.some(
    (peer) => (mayBeLeader(step.target, topology) && dcs(peer)) || (dcs(step.target) && mayBeLeader(peer, topology)),
  );
}
