import type { Clock } from '../../core/clock.js';
import type { FaultOutcome, FaultStage } from '../../history/events.js';
import type { LostAnswer } from '../../history/lost-answer.js';
import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import type { UndoRecord } from './undo/registry.js';
import type { Dcs } from '../../cluster/components/dcs.js';
import type { EffectTarget } from './effect.js';
import type { Lapse } from './lapse.js';
import type { StoredUndo } from './undo/define-undo.js';
import type { FaultName, FaultParameters } from './registry.js';

export type { UndoRecord } from './undo/registry.js';

/** The part of a run that the injector gets. */
export interface RunContext extends Remotes {
  cluster: Cluster;
  clock: Clock;
  signal: AbortSignal;
  /** The run tests its caller's application, so a fault that hits a client has to hit that one. */
  hasApplication?: boolean;
  /** The ports of a node at which clients on this machine arrive, and no observer. A cut closes them too. */
  listClientPorts?: ((node: StackNode) => number[]) | undefined;
  /** Opens a session on a Patroni node. */
  connect?: ((node: string, database?: string) => SuperuserSession) | undefined;
}

export interface SuperuserSession {
  query: <Row extends object>(text: string, values?: unknown[]) => Promise<Row[]>;
  close: () => Promise<void>;
}

/** What a fault may use: the run, and the additions of the injector. */
export interface FaultContext extends RunContext {
  target: EffectTarget;
  /** Returns the nodes that a target stands for now. */
  resolve: (target: string) => Promise<StackNode[]>;
  /** Returns the client of the DCS. */
  dcs?: () => Dcs;
  /** Returns a name for rules and containers that is unique within the run. */
  newTag: () => string;
}

/** A time in ms since the run began, and the proof that the fault was in force then. */
export interface Proof {
  atMs: number;
  uncertaintyMs: number;
  /** Text for the report: "exit code 137", "6 packets dropped". */
  text: string;
  /** Patroni's answer, if it was asked. */
  outcome?: FaultOutcome;
  /** When Patroni refused the operation. */
  refusedMs?: number;
  /** Its proof has taken seconds, so the step's `hold` counts from `atMs`. */
  startsHold?: true;
  /** The host has given up its virtual IPs. */
  withdraws?: true;
  /** No packet of the node reaches our clients, not even a reset. */
  isSilent?: true;
  lostAnswers?: LostAnswer[];
}

/** The moment that an aimed fault has waited for. */
export interface Timing extends Pick<FaultStage, 'dueMs'> {
  /** For `injectAt`. */
  strikeMs?: number;
}

/** Whether a program is back, and how that was seen. */
export interface Return {
  isBack: boolean;
  text: string;
}

/** The injections of a step whose fault has no effect, one for each node. Does not touch the nodes yet. */
export type Prepare<Name extends FaultName> = (
  nodes: readonly StackNode[],
  step: Extract<FaultParameters, { fault: Name }>,
  context: FaultContext,
) => Injection[] | Promise<Injection[]>;

/** One fault on one node. The injector drives its stages. */
export interface Injection<Undo extends StoredUndo = UndoRecord> {
  node: StackNode;
  /** The other programs of the node's host, where the fault is one of the host. */
  alsoHits?: readonly StackNode[];
  undo: Undo;
  /**
   * For a fault that waits for a client: sets it up. Its step then ends, so that the caller can act, and `inject` goes
   * on in the background. The next step waits for it.
   */
  arm?: () => Promise<void>;
  /** Injects the fault and proves that it took effect. @throws when it did not. */
  inject(): Promise<Proof>;
  /** As `inject`, for a fault that can get ready on its node, and then strike at that time. */
  injectAt?: (ms: number) => Promise<Proof>;
  /**
   * Injects the fault again after the container was started, whatever is left of the first injection. Only for faults
   * that can die with the container: with its network namespace or processes, or with its files in an upgrade.
   * @throws when it is not in force.
   */
  again?: () => Promise<Proof>;
  /** Adapts the fault to the addresses of its peers, after another node was started. Null: they are the same. */
  followPeers?: () => Promise<Proof | null>;
  /** Asked just before the heal. Absent where the fault is over at once, or the cluster itself may end it. */
  lapse?: Lapse | undefined;
  /** Resolves once the fault has lasted long enough to be healed. */
  beforeHeal?: () => Promise<void>;
  /**
   * After the undo: whether the program that was hit is back.
   * @throws where the fault must not count as healed without it, if it has not answered in that time.
   */
  afterHeal?: (patienceMs: number) => Promise<Return>;
  /** How much longer than others its injection and its heal may take. */
  slowMs?: number;
}
