import type { HistoryEvent } from '../../history/events.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { RunDirectory } from '../output/directory.js';
import type { RunOptions } from '../run-state.js';
import type { RunOutcome } from '../run.js';
import type { FoundProject } from '../../targets/shared/target.js';
import type { StateLog } from '../state/log.js';

/** A scenario, a seed and a phase of the HA loop, with the stack that it needs and the place of its reports. */
export interface Job extends Pick<
  RunOptions,
  'scenario' | 'topology' | 'settings' | 'seed' | 'loopShare' | 'findSettledLoad' | 'reproduce' | 'out' | 'liveSteps'
> {
  /** In this process, only jobs of the same group share a stack. */
  stackGroup?: string;
  /** On a user's cluster: it begins only if the proxies have room for one more run after it. */
  leavesRoom?: boolean;
  /** The executor does not repeat it on a busy machine. A campaign does that itself, and keeps every run. */
  isRepeatedByCaller?: boolean;
  /** Creates the directory of a run, in place of a new one below `out`. */
  createDirectory?: (isRepeat: boolean) => RunDirectory;
}

/** The run of a job that counts. It has no events: those of many runs would fill the memory. */
export interface JobOutcome extends Omit<RunOutcome, 'events'> {
  /** Why the first run was inconclusive; absent unless the job was repeated. */
  repeatedAfter?: string | undefined;
}

/** Shows a run while it lasts. */
export interface RunView {
  event: (event: HistoryEvent) => void;
  line: (text: string) => void;
  close: () => void;
}

export interface JobListener<J extends Job, Outcome = JobOutcome & Partial<RunOutcome>> {
  /** Called before each run in this process. */
  openView?: ((job: J) => Promise<RunView> | RunView) | undefined;
  /** Called in the order in which the jobs end. Only runs of this process have events. An error ends all jobs. */
  onEnd: (job: J, outcome: Outcome) => Promise<void> | void;
}

/** Runs jobs: in this process (local.ts), or by the workers at a queue, each of which does the same. */
export interface Executor {
  /** The stack of the user's compose project, if the jobs run on one. */
  readonly userStack?: Scenario['stack'] | undefined;
  /** Waits until that cluster is whole, and reads it again. */
  readonly findProject?: (() => Promise<FoundProject>) | undefined;
  /** What the runs so far have done to the state of that cluster. */
  readonly state?: Pick<StateLog, 'differences' | 'leader' | 'latest' | 'markAnnounced'> | undefined;
  /** From now on runs one job fewer at a time, where several share this machine. */
  readonly runFewer?: (() => void) | undefined;
  /** @throws InterruptedError if jobs were left, EnvironmentError if one could not begin. */
  runAll<J extends Job>(jobs: readonly J[], listener: JobListener<J>): Promise<void>;
}

/** What an executor needs of its command. */
export interface JobContext {
  /** Aborted, with the reason, to end early and in good order. */
  signal: AbortSignal;
  log: (line: string) => void;
}
