import type { Engine } from '../../infra/docker/engine.js';

/** Something that a fault needs from the engine's kernel, and a test for it. */
export interface Trial<Step extends object = object> {
  /** Name in the output of `doctor`. */
  name: string;
  /** Which steps of the fault need it; all by default. Missing parameters have their default. */
  isNeededBy?(step: Partial<Step>): boolean;
  how: TrialScript | TrialRun;
}

/** Applies the fault itself, to containers that it makes and removes. */
interface TrialRun {
  run: RunTrial | TrialName;
}

/** A fault's definition only names its trial. inject/registry.ts has the code. */
export type TrialName = 'cpu' | 'disk-slow' | 'disk-stall' | 'memory' | 'power-loss';

export type RunTrial = (engine: Engine, toolsImage: string) => Promise<void>;

/**
 * Does what the fault does, in a helper container with its own network namespace. `doctor` runs all scripts in one
 * container, so each needs its own names for files.
 */
interface TrialScript {
  script: string;
}

/** The start of a packet filter rule that does not match any traffic of a trial's helper. */
export const TRIAL_RULE = 'iptables -A OUTPUT -p tcp -m comment --comment trial';
