import { Duration } from '../../core/duration.js';
import type { FaultStep, Step } from '../../scenario/file/schema.js';
import { BRIEF_BELOW_MS, findWorstMoment, type Moment } from '../../scenario/file/worst-case.js';
import { stepTraits } from '../../scenario/steps/registry.js';

/** When the faults of one step are to strike. */
export interface Aim {
  moment: Moment;
  /** They strike this long before that moment, because they are brief and lead up to the fault that has to meet it. */
  leadMs: number;
  /** An earlier step was timed for this one, so the moment is about to come. */
  isDue?: true;
}

type Settings = Parameters<typeof findWorstMoment>[1];

/** The faults of a step: one, or several that run in parallel. */
type Faults = readonly FaultStep[];

/**
 * Returns the aim of each fault that has a worst moment. The faults of one step share theirs. `isFirstTimed`: the
 * caller has chosen the moment of the first step, as a campaign does.
 */
export function planAims(steps: readonly Step[], settings: Settings, isFirstTimed: boolean): Map<FaultStep, Aim> {
  const aims = new Map<FaultStep, Aim>();
  const setAim = (faults: Faults, aim: Aim): void => faults.forEach((fault) => aims.set(fault, aim));
  for (const chain of listChains(steps).slice(isFirstTimed ? 1 : 0)) {
    const moments = chain.map((faults) => chooseMoment(faults.map((fault) => findWorstMoment(fault, settings))));
    const moment = chooseMoment(moments);
    const index = moments.lastIndexOf(moment);
    const [first, deciding] = [chain[0], chain[index]];
    if (moment === undefined || !first || !deciding) continue;
    const leadMs = chain.slice(0, index).reduce((sum, faults) => sum + measureHoldMs(faults), 0);
    if (leadMs > 0) setAim(deciding, { moment, leadMs: 0, isDue: true });
    setAim(first, { moment, leadMs });
  }
  return aims;
}

/** A leader that loses its key costs more than any other fault. */
function chooseMoment(moments: readonly (Moment | undefined)[]): Moment | undefined {
  return moments.includes('after-leader-cycle') ? 'after-leader-cycle' : moments.findLast(Boolean);
}

/** Groups the steps whose faults follow each other closely. A wait between those would make a brief fault long. */
function listChains(steps: readonly Step[]): Faults[][] {
  const chains: Faults[][] = [];
  let open: Faults[] | undefined;
  for (const step of steps) {
    const { faults } = stepTraits(step);
    if (faults && open) open.push(faults);
    else if (faults) chains.push((open = [faults]));
    if (!faults || measureHoldMs(faults) >= BRIEF_BELOW_MS) open = undefined;
  }
  return chains;
}

function measureHoldMs(faults: Faults): number {
  return Math.max(...faults.map(({ hold }) => (hold instanceof Duration ? hold.ms : Infinity)));
}
