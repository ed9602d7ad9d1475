import type { StackNode } from '../../cluster/components/cluster.js';
import { downtimeMs, racesKey, sparesPostgres } from '../../cluster/topology/twin/unit.js';
import { sleep } from '../../core/wait.js';
import type { Timing } from '../../scenario/faults/fault.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import type { FaultStep, Scenario } from '../../scenario/file/schema.js';
import { findReactionMs, isLasting } from '../../scenario/file/worst-case.js';
import { findNextCycleMs } from '../../verdict/measure/failover/harmless-cut.js';
import type { ClusterView } from '../observe/view.js';
import { awaitCycleEnd, type HaCycleContext } from './ha-cycle.js';
import { planAims, type Aim } from './plan-aims.js';
import type { RunOptions } from '../run-state.js';
import type { RecordEvent } from '../../history/events.js';
import type { FaultStage } from '../../history/fault-stage.js';

/** A fault that aims at a cycle is asked for this long before it, since its injection takes time. */
const BEFORE_CYCLE_MS = 1500;
/** A fault that can wait on its node is asked for earlier, and strikes closer to the cycle. */
const WAITING = { askedMs: 3000, strikesMs: 1000 };
/** A busy leader uses its DCS this long before it logs the end of the cycle. */
const CYCLE_MS = 300;
/** Brief faults begin this much earlier than they must, so that the fault after them is ready for its cycle. */
const MARGIN_MS = 800;
/** A cycle that is this late has been held up by an earlier fault, and may never end. */
const HELD_UP_MS = 2000;

type AimContext = HaCycleContext & { view: ClusterView; record?: RecordEvent };

/** Returns undefined unless the scenario is a worst case. */
export function createAimer({ scenario, settings, loopShare }: RunOptions, context: AimContext): Aimer | undefined {
  if (!scenario.isWorstCase) return undefined;
  const inForce = {
    isKeyRaced: isKeyRaced(scenario.stack, context),
    failsafeMode: settings.failsafeMode,
    primaryStartTimeoutMs: 1000 * settings.primaryStartTimeout,
    synchronousMode: settings.synchronousMode !== false,
  };
  return new Aimer(planAims(scenario.steps, inForce, loopShare !== undefined), context);
}

/** Whether the leader key can expire just before a killed Patroni is back, or while its PostgreSQL still runs. */
function isKeyRaced({ layout, project }: Scenario['stack'], timers: AimContext): boolean {
  const units = Object.values(layout?.nodes ?? {}).flatMap(({ unit }) => unit ?? []);
  // Our own supervisor restarts Patroni at once. That of a running cluster may do anything.
  if (units.length === 0) return project !== undefined;
  const late = units.filter((unit) => racesKey(downtimeMs(unit), timers));
  return late.some((unit) => sparesPostgres(unit) || downtimeMs(unit) < findReactionMs(timers));
}

/** Lets the faults of a worst case wait for their moment. */
export class Aimer {
  private readonly waits = new Map<Aim, Promise<void>>();
  /** When the cycle for which the last faults were timed is to end; null if no cycle was seen. */
  private dueMs: FaultStage['dueMs'];

  constructor(
    private readonly aims: ReadonlyMap<FaultStep, Aim>,
    private readonly context: AimContext,
  ) {}

  /**
   * Resolves at the fault's worst moment. `targets` are the nodes that it is about to hit.
   * @returns by when the fault has to be in force, if it would be kinder after that. A lasting cut meets the next cycle.
   * @throws as awaitCycleEnd, for the first fault of a run
   */
  async awaitMoment(step: FaultStep, targets: readonly StackNode[], canWait = false): Promise<Timing | undefined> {
    const aim = this.aims.get(step);
    if (!aim) return undefined;
    const isAlone = [...this.aims.values()].filter((one) => one === aim).length === 1;
    const waitsOnNode = canWait && isAlone && this.precedesCycle(step);
    const beforeCycleMs = waitsOnNode ? WAITING.askedMs : BEFORE_CYCLE_MS;
    const wait = this.waits.get(aim) ?? this.wait(aim, targets, beforeCycleMs).finally(() => this.waits.delete(aim));
    this.waits.set(aim, wait);
    await wait;
    const { dueMs } = this;
    // In a loop that is shorter than an injection may take, no moment can be chosen.
    const canMiss = this.precedesCycle(step) && this.context.loopWaitMs > BEFORE_CYCLE_MS;
    if (!canMiss || (isLasting(step) && !traitsOf(step).killsPatroni)) return undefined;
    if (!dueMs) return { dueMs: null };
    return { dueMs: dueMs - CYCLE_MS, ...(waitsOnNode && { strikeMs: dueMs - WAITING.strikesMs }) };
  }

  /**
   * Returns when the leader's Patroni meets a fault that has just been injected ahead of its cycle. Its hold counts from
   * then, since the real fault can begin at that very moment. Undefined for other faults, and for one that came late.
   */
  findMeetingMs(step: FaultStep): number | undefined {
    const { view, loopWaitMs } = this.context;
    const { dueMs } = this;
    if (!this.precedesCycle(step) || !dueMs || view.lastFaultAt > dueMs) return undefined;
    // A short loop has cycles before the one that was aimed at.
    return Math.min(dueMs, findNextCycleMs(dueMs, loopWaitMs, view.lastFaultAt));
  }

  private precedesCycle(step: FaultStep): boolean {
    const aim = this.aims.get(step);
    return aim?.moment === 'before-leader-cycle' && aim.leadMs === 0;
  }

  private async wait(
    { moment, leadMs, isDue }: Aim,
    [target]: readonly StackNode[],
    beforeCycleMs: number,
  ): Promise<void> {
    const { view, clock, signal, loopWaitMs } = this.context;
    const node = moment === 'after-own-cycle' && !isDue && leadMs === 0 ? target?.name : view.leader;
    if (!isDue) this.dueMs = undefined;
    if (!node) return;
    if (isDue) {
      const leftMs = (this.dueMs ?? 0) - clock.now();
      if (moment !== 'before-leader-cycle' && leftMs > 0) await this.awaitCycle(node, leftMs + HELD_UP_MS);
      return;
    }
    const endedMs = await this.awaitCycle(node, view.lastFaultAt > 0 ? loopWaitMs + HELD_UP_MS : undefined);
    const marginMs = leadMs > 0 ? MARGIN_MS : 0;
    const aheadMs = leadMs + (moment === 'before-leader-cycle' ? beforeCycleMs : marginMs);
    if (endedMs === undefined) this.dueMs = null;
    if (endedMs === undefined || aheadMs === 0) return;
    this.dueMs = findNextCycleMs(endedMs, loopWaitMs, clock.now() + aheadMs);
    await sleep(Math.max(0, this.dueMs - aheadMs - clock.now()), signal);
  }

  /** Returns when a cycle of the node has ended, and not before. If none is seen, the history says so. */
  private async awaitCycle(node: string, mostMs: number | undefined): Promise<number | undefined> {
    const { clock, signal, record } = this.context;
    const fromMs = clock.now();
    const endedMs = await awaitCycleEnd(node, this.context, mostMs);
    // Patroni's REST API shows a cycle when it reads the DCS, which is before it renews its key.
    if (endedMs !== undefined) await sleep(Math.max(0, endedMs - clock.now()), signal);
    else {
      const saw = `no cycle of the HA loop was seen on ${node}`;
      record?.({
        kind: 'waited',
        t: clock.now(),
        unc: 0,
        src: 'runner',
        what: 'worst-moment',
        fromMs,
        reached: false,
        saw,
      });
    }
    return endedMs;
  }
}
