import { Duration } from '../../core/duration.js';
import type { FailureSettings } from '../faults/failure-mode.js';
import { faultOf, traitsOf } from '../faults/registry.js';
import { findPart } from '../faults/selectors.js';
import { stepTraits } from '../steps/registry.js';
import type { FaultStep, Scenario, Step } from './schema.js';
import { isHealOf, singleSteps, waitsForFailover } from './steps.js';
import { listMachines } from '../../cluster/topology/layout.js';

/** What the worst case of a fault is: for how long it lasts, when it strikes, and what it takes along. */

/** A leader that has demoted itself needs this long to come up read-only, and to be seen so. */
export const DEMOTED_WITHIN_MS = 8000;

/** By then Patroni has done whatever it does about a fault: each key has expired, and the leader has looked again. */
export function findReactionMs({ ttlMs, loopWaitMs }: { ttlMs: number; loopWaitMs: number }): number {
  return ttlMs + loopWaitMs;
}

/** A fault with a shorter hold is meant to pass by itself, as a hiccup of the network or a reboot does. */
export const BRIEF_BELOW_MS = 10_000;

/** Whether the fault stands for one that stays until a person repairs it. */
export function isLasting(step: FaultStep): boolean {
  if (!canLast(step)) return false;
  return step.hold instanceof Duration ? step.hold.ms >= BRIEF_BELOW_MS : step.hold === 'until-failover';
}

/** Whether the fault stays until its heal. A process that was killed once is left to its supervisor. */
export function canLast(step: FaultStep): boolean {
  const { healable, killsOnce = 'container' } = traitsOf(step);
  return healable && killsOnce === 'container' && step.repeat === undefined;
}

/** For how long a step has to be in force to stand for a lasting failure; Infinity if no heal of ours ends it. */
export function findLastingAfterMs(step: Step): number {
  if (!('fault' in step)) return stepTraits(step).action?.isHealable ? BRIEF_BELOW_MS : Infinity;
  if (!canLast(step)) return Infinity;
  return isLasting(step) ? 0 : BRIEF_BELOW_MS;
}

/** Returns the faults, each with all the time until its heal as its hold. A fault stays while later steps wait. */
export function listWithFullHolds(steps: readonly Step[]): FaultStep[] {
  return steps.flatMap((step, index) =>
    (stepTraits(step).faults ?? []).map((fault): FaultStep => {
      const later = steps.slice(index);
      const healAt = later.findIndex((one) => isHealOf(one, fault.id));
      const meanwhile = later.slice(0, healAt < 0 ? undefined : healAt);
      if (meanwhile.some(waitsForFailover)) return { ...fault, hold: 'until-failover' };
      const ms = meanwhile.reduce((sum, one) => sum + measureWaitMs(one), 0);
      return fault.hold instanceof Duration ? { ...fault, hold: new Duration(ms, `${ms}ms`) } : fault;
    }),
  );
}

function measureWaitMs(step: Step): number {
  const holds = singleSteps([step]).map((single) => stepTraits(single.step).hold?.until);
  return Math.max(...holds.map((until) => (until instanceof Duration ? until.ms : 0)));
}

/**
 * A moment in an HA loop of Patroni. After a cycle, the node's key has its whole ttl left, and Patroni looks again
 * only a whole loop_wait later. Before a cycle, the leader needs its DCS at once, and its key is at its oldest.
 */
export type Moment = 'after-leader-cycle' | 'after-own-cycle' | 'before-leader-cycle';

interface MomentSettings extends FailureSettings {
  synchronousMode: boolean;
  /** The age of the leader key decides what a killed Patroni leads to: a failover, or a second primary. */
  isKeyRaced?: boolean | undefined;
}

/** Returns the moment at which the fault does most harm, or keeps writes down for longest; undefined where that makes no difference. */
export function findWorstMoment(step: FaultStep, settings: MomentSettings): Moment | undefined {
  const traits = traitsOf(step);
  const part = findPart(step.target);
  if (step.repeat !== undefined) return undefined;
  if (part === 'dcs') return traits.canMoveLeader ? 'before-leader-cycle' : undefined;
  if (part === 'replica' || part === 'sync-standby') {
    if (!settings.synchronousMode || !isLasting(step)) return undefined;
    // The leader notices a silent standby when its key expires, and a closed connection in its own next cycle.
    return silencesStandby(step) ? 'after-own-cycle' : 'after-leader-cycle';
  }
  // The host of the virtual IP may have the leader too.
  if (part === 'proxy') return 'wholeHost' in step && step.wholeHost === true ? 'after-leader-cycle' : undefined;
  if (part !== 'leader' || faultOf(step).breaks === 'operation') return undefined;
  const mode = traits.failureMode(settings);
  if (mode === 'graceful') return undefined;
  if (mode === 'isolated' && !isLasting(step)) return 'before-leader-cycle';
  // A watchdog counts from the kill, and the key from the last cycle. The judge adds what the key has left unused.
  const isKeyRaced = mode === 'orphaned' ? isLasting(step) : traits.killsOnce === 'patroni' && settings.isKeyRaced;
  if (isKeyRaced) return 'before-leader-cycle';
  const losesKey = mode !== null || traits.killsPatroni === true || step.hold === 'until-failover';
  return losesKey ? 'after-leader-cycle' : undefined;
}

/** Whether a replica with that fault stops answering the leader, and leaves its connection open. */
export function silencesStandby(step: FaultStep): boolean {
  const { container, silencesReceiver = false } = traitsOf(step);
  return container === 'frozen' || silencesReceiver;
}

/** Whether the fault is one of a node's whole host, although a twin gives each program a container of its own. */
function hitsHost(step: FaultStep): boolean {
  const isOfNode = ['leader', 'replica', 'sync-standby'].includes(findPart(step.target) ?? '');
  const { parameters, waitsForStop } = faultOf(step);
  // An orderly stop is that of one program.
  return isOfNode && traitsOf(step).takesNodeAway && !waitsForStop && 'wholeHost' in parameters.shape;
}

/** Whether some programs of the twin stand for ones that share a host. A real host fails as a whole anyway. */
function hasSharedHosts({ layout, programs = [], project }: Scenario['stack']): boolean {
  return !project && (listMachines(layout).length > 0 || programs.length > 0);
}

/**
 * Makes the faults of a built-in scenario strike at their worst moment, hit the standby that commits wait for where any
 * replica will do, and take their host's programs along.
 */
export function makeWorstCase(scenario: Scenario): void {
  scenario.isWorstCase = true;
  const sharesHosts = hasSharedHosts(scenario.stack);
  const worsen = (fault: FaultStep): FaultStep =>
    aimAtStandby(sharesHosts && hitsHost(fault) ? ({ ...fault, wholeHost: true } as FaultStep) : fault);
  scenario.steps = scenario.steps.map((step): Step => {
    if ('parallel' in step) return { parallel: step.parallel.map(worsen) };
    if ('exec' in step) return aimAtStandby(step);
    return 'fault' in step ? worsen(step) : step;
  });
}

/** A step with a seed of its own draws the same replica in every run. */
function aimAtStandby<S extends { target?: string | undefined; seed?: number | undefined }>(step: S): S {
  return step.target === 'any-replica' && step.seed === undefined ? { ...step, target: 'commit-standby' } : step;
}
