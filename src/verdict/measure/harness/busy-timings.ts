import { totalOf, type Interval } from '../../../core/interval.js';
import { isBusyFor, type MachineHealth } from './machine.js';

/**
 * Whether the machine was saturated for most of a run's write outages; without an outage, for most of the time since
 * the first fault. The short bursts of the cluster's own work are no spells, and so do not count.
 */
export function wasTimedWhileBusy(machine: MachineHealth, outages: readonly Interval[]): boolean {
  if (machine.spells.length === 0) return false;
  if (outages.length === 0) return 2 * totalOf(machine.spells) >= machine.measuredMs;
  return 2 * totalOf(outages.filter((outage) => isBusyFor(machine, outage))) >= totalOf(outages);
}
