import type { Injector } from '../../scenario/faults/injector.js';
import type { RunningStack } from '../stack/start-stack.js';
import type { Targets } from '../load/targets.js';
import type { Remotes } from '../../infra/remote/remotes.js';

/** A whole cluster that has the ledger's tables. */
export interface ReadyStack extends RunningStack {
  targets: Targets;
  remotes: Remotes;
  /** Whether an earlier run has used this stack. */
  used: boolean;
}

/** A stack that is observed and under load. */
export interface LoadedStack extends ReadyStack {
  injector: Injector;
}

/**
 * A part is something that only some runs do; `registry.ts` says which. Its hooks are in the order of a run. One that
 * throws ends the run, so whatever a part starts belongs into `run.cleanup`.
 */
export interface PartHooks {
  /** Nothing has been started: the place to refuse or skip the run. */
  beforeStack?: () => Promise<void> | void;
  /** Nothing observes the cluster yet, and there is no load. */
  stackReady?: (stack: ReadyStack) => Promise<void> | void;
  /** The first write was acknowledged. The steady phase follows. */
  loadStarted?: (stack: LoadedStack) => Promise<void> | void;
  /** The load has been steady. */
  beforeFaults?: (stack: LoadedStack) => Promise<void> | void;
  /** The faults are healed and the load still runs. Other writers must stop here, so that the replicas catch up. */
  beforeDrain?: (stack: LoadedStack) => Promise<void> | void;
  /** The ledgers are in the history, and the stack is still up. */
  afterFinalRead?: (stack: LoadedStack) => Promise<void> | void;
}

/** The tag of a run that prepares a shared cluster for its tests. What it changes is meant to stay. */
export const SET_UP_TAG = 'set-up';
