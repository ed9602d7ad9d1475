import { nameWait } from '../../core/open-waits.js';
import { sleep } from '../../core/wait.js';
import type { Injector } from '../../scenario/faults/injector.js';
import type { Scenario, Step } from '../../scenario/file/schema.js';
import { singleSteps, waitsForFailover, type SingleStep } from '../../scenario/file/steps.js';
import { findLastingAfterMs } from '../../scenario/file/worst-case.js';
import type { Action, Actions } from '../../scenario/steps/actions.js';
import type { StepRunner } from '../../scenario/steps/define-step.js';
import type { Hold } from '../../scenario/steps/fields.js';
import { kindOf } from '../../scenario/steps/registry.js';
import type { Aimer } from './aim.js';
import { awaitCondition, failedOver, type ConditionContext } from './conditions.js';
import { lengthenFault, type HaLoop } from './lengthen-fault.js';
import type { ClusterView } from '../observe/view.js';

export interface StepContext extends ConditionContext {
  injector: Injector;
  actions: Actions;
  view: ClusterView;
  loop: HaLoop;
  /** Waits for a whole cluster (conditions.ts), and returns whether it came. */
  awaitRecovered: () => Promise<boolean>;
  /** With a limit: waits after a failover while sessions may still hang. */
  outlastRto?: (() => Promise<void>) | undefined;
  /** In a worst case: waits for the worst moment of a fault. */
  aimer?: Aimer | undefined;
  /** With a limit: waits before a heal, while writes are down and may still return by themselves. */
  outlastOutage?: ((isUntilFailover: boolean) => Promise<void>) | undefined;
  /** Of a user's cluster: reads its state if the leader is new, and returns whether further steps may run. */
  readNewLeader?: (() => Promise<boolean>) | undefined;
}

/** A fault that is held this much longer than its `hold` says so in the history. */
const NOTABLE_MS = 2000;

/** The next step is asked for when the one before it is over. It may not be known earlier. */
type Steps = Iterable<Step> | AsyncIterable<Step>;

/** Runs the steps of a scenario in order, once for each of its rounds. */
export async function runRounds(
  { steps, rounds }: { steps: Steps } & Pick<Scenario, 'rounds'>,
  context: StepContext,
): Promise<void> {
  for (let round = 1; round <= rounds; round += 1) {
    context.view.oldLeader = context.view.leader ?? context.view.lastLeader;
    await runSteps(steps, context);
    await context.injector.awaitArmed();
    if (round === rounds) return;
    await context.actions.heal('all');
    await context.awaitRecovered();
  }
}

async function runSteps(steps: Steps, context: StepContext): Promise<void> {
  const numbers = new Map<SingleStep, number>();
  let last = now(context);
  let changedMs = last.atMs;
  let wasAwaited = false;
  /** The faults and steps that wait for their heal, each with the time from which it counts as lasting. */
  let inForce: { id: string | undefined; lastsFromMs: number }[] = [];
  const track = (step: Step, id: string | undefined, sinceMs: number): void => {
    const afterMs = findLastingAfterMs(step);
    if (afterMs < Infinity) inForce.push({ id, lastsFromMs: sinceMs + afterMs });
  };
  const isBroken = (): boolean => context.injector.hasLastingFault || inForce.length > 0;
  const outlastOutage = async (what: string): Promise<void> => {
    const { clock, record } = context;
    const fromMs = clock.now();
    const ending = inForce.filter(({ id }) => what === 'all' || id === what);
    const isLasting = wasAwaited ? isBroken() : ending.some(({ lastsFromMs }) => fromMs >= lastsFromMs);
    if (isLasting) await context.outlastOutage?.(wasAwaited);
    inForce = inForce.filter((one) => !ending.includes(one));
    const t = clock.now();
    if (wasAwaited || t - fromMs < NOTABLE_MS) return;
    record({
      kind: 'waited',
      t,
      unc: 0,
      src: 'runner',
      what: 'hold',
      fromMs,
      reached: true,
      saw: 'requests were down',
    });
  };
  const rest = { isSkipped: false };
  const runner: Omit<StepRunner, 'action'> = {
    inject: async (step) => {
      const before = now(context);
      [last, changedMs] = [before, before.atMs];
      if (step.repeat) return lengthenFault(step, numbers.get(step), context);
      const beganMs = await context.injector.inject(step, numbers.get(step), (targets, canWait) =>
        nameWait({ what: 'the worst moment for the fault' }, async () =>
          context.aimer?.awaitMoment(step, targets, canWait),
        ),
      );
      const metMs = context.aimer?.findMeetingMs(step);
      track(step, step.id, metMs ?? context.view.lastFaultAt);
      await hold(step.hold, { ...before, heldFromMs: metMs ?? beganMs }, context, isBroken);
    },
    heal: async (what) => {
      await outlastOutage(what);
      changedMs = context.clock.now();
      return context.actions.heal(what);
    },
    hold: (until) => hold(until, last, context, isBroken),
    awaitWrites: (timeoutMs) => nameWait({ what: 'a write', timeoutMs }, () => awaitWrites(timeoutMs, context)),
    skipRest: () => void (rest.isSkipped = true),
  };
  for await (const step of steps) {
    await context.injector.awaitArmed();
    const kind = kindOf(step);
    const acts = kind.traits(step).faults !== undefined || kind.traits(step).action !== undefined;
    // While a fault lasts, the fault itself may keep the leader from archiving.
    if (acts && context.readNewLeader && !context.injector.hasLastingFault && !(await context.readNewLeader())) return;
    const place = { name: kind.key, step: numbers.size };
    for (const single of singleSteps([step])) numbers.set(single.step, numbers.size);
    const action = async (): Promise<Action> => {
      const traits = kind.traits(step).action;
      if (!traits) throw new Error(`${kind.key} is no action`);
      if (traits.effect !== 'none') changedMs = context.clock.now();
      // A failover that an earlier step has caused counts until a step has waited for it.
      // A step that waits for a failover of its own does not count one that is over.
      const isOver = waitsForFailover(step) && failedOver(context.view, last.leader, last.atMs).done;
      if (traits.effect !== 'none' && (wasAwaited || isOver)) [last, wasAwaited] = [now(context), false];
      const prepared = await context.actions.prepare(traits, place, changedMs);
      track(step, traits.id, context.clock.now());
      return prepared;
    };
    await kind.run(step, { ...runner, action });
    if (rest.isSkipped) return;
    const { faults, hold: held } = kind.traits(step);
    wasAwaited = waitsForFailover(step) || held?.until === 'until-recovered' || (wasAwaited && !faults);
  }
  await outlastOutage('all');
}

/** A write counts only if it was acknowledged after the wait began. */
async function awaitWrites(mostMs: number, { view, clock, signal }: StepContext): Promise<void> {
  const beganMs = clock.now();
  while ((view.lastWrite?.t ?? 0) <= beganMs && clock.now() < beganMs + mostMs) await sleep(100, signal);
}

function now({ view, clock }: StepContext): { leader: string | null; atMs: number } {
  return { leader: view.leader ?? view.lastLeader, atMs: clock.now() };
}

async function hold(
  what: Hold,
  before: { leader: string | null; atMs: number; heldFromMs?: number | undefined },
  context: StepContext,
  isBroken: () => boolean,
): Promise<void> {
  if (what === 'until-failover' && wasRefused(before, context)) {
    const [t, saw] = [context.clock.now(), 'Patroni has refused the operation'];
    context.record({ kind: 'waited', t, unc: 0, src: 'runner', what: 'failover', fromMs: t, reached: false, saw });
  } else if (what === 'until-failover') {
    const check = () => failedOver(context.view, before.leader, before.atMs);
    const hasMoved = await awaitCondition('failover', 'failover', check, context);
    if (hasMoved && isBroken()) await context.outlastRto?.();
  } else if (what === 'until-recovered') {
    await context.awaitRecovered();
  } else {
    const heldMs = before.heldFromMs === undefined ? 0 : context.clock.now() - before.heldFromMs;
    const timeoutMs = Math.max(0, what.ms - heldMs);
    await nameWait({ what: "the end of the step's hold", timeoutMs }, () => sleep(timeoutMs, context.signal));
  }
}

/** Patroni also reports a refusal when a handover that it had begun went wrong. That one may still end in a failover. */
function wasRefused(
  { leader, atMs }: { leader: string | null; atMs: number },
  { view, injector }: StepContext,
): boolean {
  const hasBegun = view.leader !== leader || (view.demotedAt.get(leader ?? '') ?? 0) > atMs;
  return view.refusedAt !== null && view.refusedAt >= atMs && !hasBegun && !injector.hasLastingFault;
}
