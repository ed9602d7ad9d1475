import { patroniNodes, type StackNode } from '../../cluster/components/cluster.js';
import { isDcs } from '../../cluster/components/dcs-models.js';
import type { Impact } from '../../cluster/state/kind.js';
import type { Effect } from '../../scenario/faults/effect.js';
import type { FailureSettings } from '../../scenario/faults/failure-mode.js';
import { faultOf, traitsOf } from '../../scenario/faults/registry.js';
import { isSelector, PART_OF_ROLE, targetsIn } from '../../scenario/faults/selectors.js';
import { EVERYONE } from '../../scenario/faults/target-schema.js';
import { nodesBeside } from '../../scenario/faults/whole-host.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { actionSteps, isHealOf } from '../../scenario/file/steps.js';
import type { HostAction } from '../scripts/action.js';
import { hitsProgramAlone } from '../scripts/effects.js';
import { planOf, type PlannedCluster, type PlannedFault } from './plan.js';

/** What decides how far a fault reaches. */
export interface Situation extends FailureSettings {
  /** Null where it is not known, so that any member may be it. */
  leader: string | null;
  /** A fault that is healed sooner ends before the leader's key can expire. */
  keySafeMs: number;
}

/** What one fault can do to one member, from the mildest on. */
type Hit = 'reload' | 'disconnect' | 'restart' | 'crash' | 'replace';

/**
 * The most that a scenario can do to a cluster, by its steps and the effects of its faults.
 * @throws NotPossibleError as `planOf`
 */
export function impactOf(scenario: Scenario, cluster: PlannedCluster, situation: Situation): Impact {
  const members = patroniNodes(cluster).map(({ name }) => name);
  const plan = planOf(scenario, cluster);
  const actions = actionSteps(scenario.steps);
  const leaders = [scenario.stack.firstLeader ?? [], ...actions.map(({ step }) => ('lead' in step ? step.lead : []))];
  const handsOver = leaders.flat().some((name) => name !== situation.leader);
  const reachUnder = (leader: string | null): Reach[] =>
    plan.flatMap((fault) => reachOf(fault, scenario, cluster, { ...situation, leader }) ?? []);
  const movesLead = handsOver || reachUnder(situation.leader).some((one) => one.movesLead);
  // Once the lead can move, a step may find it on any member.
  const reaches = reachUnder(movesLead ? null : situation.leader);
  const rewinds = movesLead && reaches.some(({ leavesWalBehind }) => leavesWalBehind);
  const hit = (isAll: boolean, ...kinds: Hit[]): string[] =>
    members.filter(
      (name) => isAll || reaches.some(({ hits }) => hits.some((one) => one.name === name && kinds.includes(one.hit))),
    );
  const restarting: Hit[] = ['restart', 'crash', 'replace'];
  return {
    movesLead,
    ...(handsOver && !reaches.some((one) => one.movesLead) && { handsOverTo: leaders.flat() }),
    rewinds,
    crashesLeader: hit(false, 'crash').some((name) => movesLead || name === (situation.leader ?? name)),
    hitsDcs: reaches.some(({ hitsDcs }) => hitsDcs),
    restarts: hit(movesLead, ...restarting),
    reloads: hit(movesLead || actions.some(({ action }) => action.effect === 'change'), 'reload', ...restarting),
    disconnects: hit(movesLead, 'disconnect', ...restarting),
    replaces: hit(rewinds, 'replace'),
  };
}

interface Reach {
  hits: { name: string; hit: Hit }[];
  hitsDcs: boolean;
  movesLead: boolean;
  /** A failover during it would leave WAL behind that the new leader lacks. */
  leavesWalBehind: boolean;
}

/** Undefined where the node does not have the role that the step names. */
function reachOf(
  fault: PlannedFault,
  scenario: Scenario,
  cluster: PlannedCluster,
  situation: Situation,
): Reach | undefined {
  const { step, node } = fault;
  const roles = rolesOf(step.target, node, situation.leader);
  if (!roles.leads && !roles.follows) return undefined;
  const { breaks } = faultOf(step);
  const [effect, traits] = [faultOf(step).effect?.(step), traitsOf(step)];
  const { inject, resets = [], hits: programs = [] } = (fault.action ?? {}) as Partial<HostAction>;
  // Only a request, a signal or a script can spare the other programs of a container.
  const isAlone = effect
    ? hitsProgramAlone(node, effect) && (effect.kind === 'signal' || inject !== undefined)
    : traits.toServer !== undefined;
  const beside = nodesBeside(node, cluster).filter(
    ({ role }) => !isAlone || programs.some(({ name }) => name === role),
  );
  const isPartial = effect?.kind === 'cut' && effect.from !== EVERYONE;
  const nodes = [node, ...(isPartial ? [] : beside)];
  const hit = resets.length > 0 ? 'crash' : hitOf(effect, traits.toServer, breaks);
  const members = hit === null ? [] : patroniNodes({ nodes });
  const hitsLeader = members.some((one) => (one === node ? roles.leads : one.name === (situation.leader ?? one.name)));
  const dcs = cluster.nodes.filter(({ role }) => isDcs(role));
  const ofDcs = nodes.filter((one) => dcs.includes(one));
  // The leader may depend on any one member of the DCS, but hardly on the one beside a replica.
  const losesDcs = dcs.includes(node) || (ofDcs.length > 0 && 2 * ofDcs.length >= dcs.length);
  const mode = traits.failureMode(situation);
  const isOrderly = hit !== 'replace' && (mode === 'graceful' || mode === 'switchover' || mode === 'crash-in-place');
  const isBrief = hit === 'disconnect' && endsWithin(fault, scenario, situation.keySafeMs);
  const partsMembers = breaks === 'network' && members.length > 0 && (isPartial || hitsLeader);
  return {
    hits: members.map(({ name }) => ({ name, hit: hit ?? 'reload' })),
    hitsDcs: ofDcs.length > 0,
    movesLead: traits.canMoveLeader && (losesDcs || (hitsLeader && mode !== 'crash-in-place')),
    leavesWalBehind:
      (!isBrief && (partsMembers || (hitsLeader && traits.canMoveLeader && !isOrderly))) ||
      (losesDcs && resets.length > 0),
  };
}

/** Whether a member may be meant by a target as the leader, and as a replica. Any other node is simply meant. */
function rolesOf(target: string, node: StackNode, leader: string | null): { leads: boolean; follows: boolean } {
  if (node.role !== 'patroni') return { leads: false, follows: true };
  const parts = targetsIn(target).map((one) => (isSelector(one) ? PART_OF_ROLE[one] : undefined));
  return {
    leads: node.name === (leader ?? node.name) && parts.some((part) => part !== 'replica' && part !== 'sync-standby'),
    follows: node.name !== leader && parts.some((part) => part !== 'leader'),
  };
}

/** A fault that says nothing more precise of itself may crash its target. */
function hitOf(effect: Effect | undefined, stated: Hit | 'nothing' | undefined, breaks: string): Hit | null {
  if (stated !== undefined) return stated === 'nothing' ? null : stated;
  if (breaks === 'network' || effect?.kind === 'freeze') return 'disconnect';
  if (effect?.kind === 'signal' && effect.signal === 'stop') return 'disconnect';
  return effect?.kind === 'stop' || effect?.kind === 'restart' ? 'restart' : 'crash';
}

function endsWithin({ step, number }: PlannedFault, { steps }: Scenario, ms: number): boolean {
  const next = steps[number];
  return typeof step.hold === 'object' && step.hold.ms < ms && (next === undefined || isHealOf(next, step.id));
}
