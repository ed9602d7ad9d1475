import { nameWait } from '../../core/open-waits.js';
import { outlastOutage, outlastRto } from '../load/outlast-rto.js';
import { runSteadyPhase } from '../load/steady.js';
import type { RunState } from '../run-state.js';
import { createAimer } from '../steps/aim.js';
import { awaitPreemption } from '../steps/await-preemption.js';
import { awaitLoopPhase, followHaLoop } from '../steps/ha-cycle.js';
import { runRounds } from '../steps/run-steps.js';
import { awaitRecovered } from './recover.js';
import type { UnderLoad } from './start-load.js';

/** Lets the load run undisturbed, up to the chosen point of the leader's HA loop. Returns that point, in ms. */
export async function holdSteady(run: RunState, loaded: UnderLoad): Promise<number | undefined> {
  const { target, parts, stack, workload, loop } = loaded;
  await runSteadyPhase(run, workload);
  await target.keepApart?.();
  for (const part of parts) await part.beforeFaults?.(stack);
  return awaitLoopPhase(run.view.leader, run.options.loopShare, loop);
}

/** Takes the steps of the scenario, or those of the library's caller. */
export async function injectFaults(run: RunState, loaded: UnderLoad): Promise<void> {
  const { options, view, record } = run;
  const { scenario } = options;
  const { target, stack, workload, loop, actions, waits } = loaded;
  const patient = { ...waits, view, listUnanswered: workload.listUnanswered };
  const steps = options.liveSteps?.(run, stack) ?? scenario.steps;
  await runRounds(
    { ...scenario, steps },
    {
      ...waits,
      injector: stack.injector,
      actions,
      view,
      loop: followHaLoop(loop),
      awaitRecovered: async () => {
        await awaitPreemption(run, stack.cluster);
        return awaitRecovered(run, loaded);
      },
      outlastRto: () => nameWait({ what: 'all sessions to write again' }, () => outlastRto(scenario, patient)),
      aimer: createAimer(options, { ...loop, view, record }),
      outlastOutage: (isUntilFailover) =>
        nameWait({ what: 'writes to come back before the heal' }, () =>
          outlastOutage(scenario, { ...patient, loop: followHaLoop(loop) }, isUntilFailover),
        ),
      readNewLeader: target.readNewLeader,
    },
  );
}
