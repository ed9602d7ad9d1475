import type { Clock, ClockOrigin } from '../core/clock.js';
import type { Cleanup } from '../core/cleanup.js';
import type { PollRate } from '../history/poll-rate.js';
import type { HistoryEvent, RecordEvent } from '../history/events.js';
import type { Recorder } from '../history/recorder.js';
import type { Scenario, Step } from '../scenario/file/schema.js';
import type { Engine } from '../infra/docker/engine.js';
import type { StackImages } from '../infra/images/images.js';
import type { ResolvedStack } from '../cluster/topology/resolve-stack.js';
import type { RunDirectory } from './output/directory.js';
import type { UserProject } from './stack/start-stack.js';
import type { StackPool } from './stack/stack-pool.js';
import type { ReadyStack } from './parts/part.js';
import type { ClusterView } from './observe/view.js';
import type { StateListener } from './state/protect.js';
import type { ServiceConsent } from '../scenario/file/commands.js';

export interface RunOptions extends ResolvedStack, UserProject, ServiceConsent {
  scenario: Scenario;
  /** The file of the scenario, if it has one. */
  file?: string | undefined;
  /** Absent in a run on hosts, as are the images. */
  engine?: Engine | undefined;
  images?: StackImages | undefined;
  seed: number;
  /** Parent of the run directories. */
  out: string;
  /** An existing directory to use instead of a new one below `out`. */
  directory?: RunDirectory | undefined;
  /** Keep the stack running after the run. */
  keep: boolean;
  /** Whether `sql` and `exec` steps may run; by default they may, except on a user's project. */
  allowCommands?: boolean | undefined;
  /** The pool whose stack the run shares with others. Without a pool the run has a stack of its own. */
  stacks?: StackPool | undefined;
  /** The pool's stack is the one that `up` left running. */
  attach?: boolean | undefined;
  /** Wait from an HA cycle of the leader to the faults, as a share (0 to 1) of loop_wait. Random in campaigns. */
  loopShare?: number | undefined;
  /** Returns the writes per second to which earlier runs have lowered an adaptive load, if they have. */
  findSettledLoad?: (() => number | undefined) | undefined;
  /** The command that repeats the run; `run` with its options by default. */
  reproduce?: string | undefined;
  /** Called when the load is steady, for steps that are not known before. It adds each to the scenario's. */
  liveSteps?: ((run: RunState, stack: ReadyStack) => AsyncIterable<Step>) | undefined;
  /** Aborted with the reason when the user stops the run. */
  signal: AbortSignal;
  stateListener?: StateListener | undefined;
  /** Tells the user of a risk before the run takes it. */
  warn?: ((text: string) => void) | undefined;
  /** Called with every event as it is recorded. */
  onEvent?: (event: HistoryEvent) => void;
}

/** The state that the phases and the parts of one run share. */
export interface RunState {
  readonly options: RunOptions;
  readonly directory: RunDirectory;
  readonly startedAt: Date;
  readonly origin: ClockOrigin;
  readonly clock: Clock;
  readonly recorder: Recorder;
  readonly record: RecordEvent;
  readonly view: ClusterView;
  readonly pollRate: PollRate;
  /** Closed at the end of the run, however it ends. */
  readonly cleanup: Cleanup;
  /** Aborted when the user stops the run, or by `crash`. */
  readonly signal: AbortSignal;
  /** Ends the run with an error of work in the background. */
  readonly crash: (error: Error) => void;
}

/** The time and the source of an event that happens now. */
export function stamp({ clock }: Pick<RunState, 'clock'>, src: string): { t: number; unc: number; src: string } {
  return { t: clock.now(), unc: 0, src };
}
