import {
  MILESTONES,
  type FailoverTimings,
  type Milestone,
  type MilestoneName,
  type PhaseTiming,
} from '../../measure/results.js';
import { PHASES, type PhaseName } from '../../model/phases.js';

/** The milestones that were seen, T0 first. */
export function milestonesSeen({
  milestones,
}: Pick<FailoverTimings, 'milestones'>): (Milestone & { name: MilestoneName })[] {
  return MILESTONES.flatMap((name) => {
    const milestone = milestones[name];
    return milestone ? [{ name, ...milestone }] : [];
  });
}

/** The phases that were measured, in order. */
export function phasesSeen({ phases }: Pick<FailoverTimings, 'phases'>): (PhaseTiming & { name: PhaseName })[] {
  return PHASES.flatMap((name) => {
    const phase = phases[name];
    return phase ? [{ name, ...phase }] : [];
  });
}
