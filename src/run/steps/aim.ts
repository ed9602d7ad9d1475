import type { StackNode } from '../../cluster/components/cluster.js';
import { findPatroniDowntimeMs, racesKey } from '../../cluster/topology/twin/unit.js';
import { sleep } from '../../core/wait.js';
import type { FaultStep } from '../../scenario/file/schema.js';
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
/** Brief faults begin this much earlier than they must, so that the fault after them is ready for its cycle. */
const MARGIN_MS = 800;
/** A cycle that is this late has been held up by an earlier fault, and may never end. */
const HELD_UP_MS = 2000;

type AimContext = HaCycleContext & { view: ClusterView; record?: RecordEvent };

/** Returns undefined unless the scenario is a worst case. */
export function createAimer({ scenario, settings, loopShare }: RunOptions, context: AimContext): Aimer | undefined {
  if (!scenario.isWorstCase) return undefined;
  const downMs = findPatroniDowntimeMs(scenario.stack.layout);
  const inForce = {
    isRestartClose: racesKey(downMs, context) && downMs < findReactionMs(context),
    failsafeMode: settings.failsafeMode,
    primaryStartTimeoutMs: 1000 * settings.primaryStartTimeout,
    synchronousMode: settings.synchronousMode !== false,
  };
  return new Aimer(planAims(scenario.steps, inForce, loopShare !== undefined), context);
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
   * @returns by when the fault has to be in force, if it would be kinder after that. A lasting fault meets the next cycle.
   * @throws as awaitCycleEnd, for the first fault of a run
   */
  async awaitMoment(step: FaultStep, targets: readonly StackNode[]): Promise<FaultStage['dueMs']> {
    const aim = this.aims.get(step);
    if (!aim) return undefined;
    const wait = this.waits.get(aim) ?? this.wait(aim, targets).finally(() => this.waits.delete(aim));
    this.waits.set(aim, wait);
    await wait;
    // In a loop that is shorter than an injection may take, no moment can be chosen.
    const canMiss = aim.moment === 'before-leader-cycle' && this.context.loopWaitMs > BEFORE_CYCLE_MS;
    return canMiss && aim.leadMs === 0 && !isLasting(step) ? this.dueMs : undefined;
  }

  private async wait({ moment, leadMs, isDue }: Aim, [target]: readonly StackNode[]): Promise<void> {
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
    const aheadMs = leadMs + (moment === 'before-leader-cycle' ? BEFORE_CYCLE_MS : marginMs);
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
