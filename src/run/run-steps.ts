import { sleep } from '../core/wait.js';
import type { Injector } from '../faults/injector.js';
import type { FaultStep, Hold, Scenario, Step } from '../scenario/schema.js';
import { singleSteps, type SingleStep } from '../scenario/steps.js';
import { awaitCondition, failedOver, type ConditionContext } from './conditions.js';
import type { ClusterView } from './view.js';

export interface StepContext extends ConditionContext {
  injector: Injector;
  view: ClusterView;
  /** Waits for a whole cluster (conditions.ts), and returns whether it came. */
  awaitRecovered: () => Promise<boolean>;
}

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
    if (round === rounds) return;
    await context.injector.heal('all');
    await context.awaitRecovered();
  }
}

async function runSteps(steps: Steps, context: StepContext): Promise<void> {
  const numbers = new Map<SingleStep, number>();
  let last = now(context);
  const inject = async (step: FaultStep) => {
    const before = now(context);
    last = before;
    await context.injector.inject(step, numbers.get(step));
    await hold(step.hold, before, context);
  };
  for await (const step of steps) {
    for (const single of singleSteps([step])) numbers.set(single.step, numbers.size);
    if ('fault' in step) await inject(step);
    else if ('parallel' in step) await allOf(step.parallel.map(inject));
    else if ('heal' in step) await context.injector.heal(step.heal);
    else await hold(step.wait, last, context);
  }
}

function now({ view, clock }: StepContext): { leader: string | null; atMs: number } {
  return { leader: view.leader ?? view.lastLeader, atMs: clock.now() };
}

/** Waits for all, so that no work continues unnoticed, and throws the first failure. */
async function allOf(work: Promise<void>[]): Promise<void> {
  const results = await Promise.allSettled(work);
  const failure = results.find((result) => result.status === 'rejected');
  if (failure) throw failure.reason;
}

async function hold(what: Hold, before: { leader: string | null; atMs: number }, context: StepContext): Promise<void> {
  if (what === 'until-failover') {
    const check = () => failedOver(context.view, before.leader, before.atMs);
    await awaitCondition('failover', 'failover', check, context);
  } else if (what === 'until-recovered') {
    await context.awaitRecovered();
  } else {
    await sleep(what.ms, context.signal);
  }
}
