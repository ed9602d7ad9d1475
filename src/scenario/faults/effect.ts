import type { StackNode } from '../../cluster/components/cluster.js';
import type { ProcessName } from '../../cluster/components/process-models.js';
import type { Duration } from '../../core/duration.js';
import type { NotPossibleError } from '../../core/errors.js';
import type { FaultContext, Injection } from './fault.js';
import type { FilterParameters } from './packet-filter.js';
import type { AnyUndoKind, StoredUndo } from './undo/define-undo.js';

/** What a fault does to a node, wherever that runs. With `wholeHost` it hits the other programs of the host too. */
export type Effect =
  | { kind: 'signal'; process: ProcessName; signal: 'kill' | 'terminate' | 'stop' | 'keep-down' }
  | { kind: 'stop' | 'restart'; grace: Duration }
  | { kind: 'power-off'; wholeHost?: boolean | undefined; silent?: boolean | undefined }
  | { kind: 'freeze'; wholeHost?: boolean | undefined }
  | ({ kind: 'cut'; target: string; from: string; wholeHost?: boolean | undefined } & FilterParameters);

export type EffectOf<Kind extends Effect['kind']> = Effect & { kind: Kind };

/** What a target may know when it chooses an action. */
export interface Scene {
  nodes: readonly StackNode[];
  runId: string;
  /** A word of letters, digits and `_` that is unique among all faults, and sorts by time. */
  tag: string;
  /** The nodes of a cut's `from`, unless that is everyone. */
  peers: readonly StackNode[];
}

/** Commands that a run would send, and where. */
export interface PlannedCommands {
  hosts: string[];
  purpose: string;
  commands: string;
}

/** An effect as a target brings it about on one node. A dry run prints it, and a run prepares it. */
export interface Action {
  describe?: () => PlannedCommands[];
  /** Who else it can hurt: other clusters on the host or in the DCS, and units of others that it can stop. */
  hurts?: readonly string[];
  /** What it can do beyond its node, for the plan and the proof. */
  notes?: readonly string[];
  /** Returns the injection with its undo and proof. Does not touch the node yet. */
  prepare: (context: FaultContext) => Injection<StoredUndo> | Promise<Injection<StoredUndo>>;
}

/** The side of a target that faults know. The targets themselves are in `targets/registry.ts`. */
export interface EffectTarget<Own extends Action = Action> {
  /** Asks nothing of the cluster. @throws NotPossibleError with the reason. */
  act(node: StackNode, effect: Effect, scene: Scene): Own;
  /** Makes the error for what only the engine's containers can take. Absent where the nodes are such containers. */
  refuse?: (reason: string) => NotPossibleError;
  /** The kinds of undo that its actions have beside those of undo/registry.ts. */
  undoKinds: readonly AnyUndoKind[];
}
