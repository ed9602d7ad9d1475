import { z } from 'zod';
import type { FaultOutcome } from '../../history/events.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import type { Cluster, NodeRole } from '../../cluster/components/cluster.js';
import type { AddOnValues } from '../../cluster/topology/add-ons/registry.js';
import type { FailureMode, FailureSettings } from './failure-mode.js';
import { targetSchema } from './target-schema.js';
import type { Trial } from './trial.js';
import type { Effect } from './effect.js';

/** The facts about a fault that the rest of the harness needs. None has a default, so the compiler asks for each. */
export interface FaultTraits {
  /** Effect on the target's container. `ended` and `frozen` last until the heal; `restarted` is over at once. */
  container: 'runs' | 'restarted' | 'frozen' | 'ended';
  /** The node may not answer the observer while the fault is in force. Its silence then proves nothing. */
  nodeSilent: boolean;
  /** The node serves no client while the fault is in force. If it was the leader, writes cannot go on. */
  takesNodeAway: boolean;
  /** The leader can lose its key if the fault hits the leader or the DCS. */
  canMoveLeader: boolean;
  /** A heal ends it. False: it is over by itself, and its node can rejoin without a heal. */
  healable: boolean;
  /** Its undo is a command in the target's container, which has to run at that time. */
  undoneInRunningNode: boolean;
  /** It does not interfere with other faults: another one may end the node in the same step. */
  stackable: boolean;
  /** Two steps of this fault with the same key cannot be in force on one node. Null: they can. */
  exclusiveKey: string | null;
  /** The answer that Patroni should give; null: the check `answers` skips it. */
  answer: ExpectedAnswer | null;
  /** A restart of the container ends it, and it is not injected again. */
  endsWithRestart?: true;
  /** As `nodeSilent`, but only a DCS or a proxy on the node may be silent. PostgreSQL there answers the observer. */
  stopsService?: true;
  /** The node answers its peers late. A DCS may then answer nobody in time, since any member may be its leader. */
  slowsNode?: boolean;
  /** The node stops confirming WAL to the leader, and its connection stays open. */
  silencesReceiver?: boolean;
  /** While it is in force, no replica takes over from a leader that dies. */
  stopsFailover?: true;
  /** The role that it gives to its target, a site. */
  siteBecomes?: 'primary' | 'standby';
  /** Patroni ends with no chance to clean up. */
  killsPatroni?: boolean;
  /** What it kills and does not keep down, so that a supervisor could start it again: a program, or `container`. */
  killsOnce?: string | undefined;
  /** The program that it kills, and keeps down until the heal. */
  keepsDown?: string | undefined;
  /** The most that it does to its target's PostgreSQL, where no effect says so. Otherwise a crash is assumed. */
  toServer?: 'nothing' | 'reload' | 'disconnect' | 'restart' | 'replace';
  /** The log lines that its injection and its undo write themselves. They say nothing about the cluster. */
  ownLogLines?: RegExp;
  /** The known hazard that it can bring about: its name in a record of `rules/kinds/`. */
  hazard?: string | undefined;
  /** The failure mode if it hits the leader; null: no rule predicts the outage. */
  failureMode: (settings: FailureSettings) => FailureMode | null;
}

interface ExpectedAnswer {
  expected: FaultOutcome;
  /** The outcome to assume for histories that record none. */
  unrecorded: FaultOutcome;
  /** How to judge an open outcome: neither accepted nor refused by the time of the answer. */
  open: 'right' | 'wrong' | 'unknown';
}

/** What the parameters of a step are checked against before a run. */
export interface TargetSituation {
  /** Role of the target; undefined if the topology has no such node. */
  role: NodeRole | undefined;
  settings: StackSettings;
  /** How to reach supervisors. Nothing is known of those in a project that is not ours. */
  topology: Pick<Cluster['topology'], 'supervisor' | 'proxySupervisor' | 'tls'>;
}

/** A message "expected …, got …" about one key of the step. */
export interface ParameterProblem {
  key: string;
  message: string;
}

/** One way in which `explore` draws a fault. */
export interface Variant<Parameters> {
  with: Parameters;
  /** The only role of a Patroni node on which it makes sense. */
  on?: 'leader' | 'replica';
  /** On a replica, it begins a base backup, or makes one last long. */
  baseBackup?: 'begins' | 'slows';
}

/** A fault as its file in kinds/ defines it. Without an `effect`, it needs code of its own in inject/. */
export interface FaultDefinition<Name extends string, Shape extends z.ZodRawShape, Step extends object, Does = Effect> {
  /** The value of `fault:` in a scenario. */
  name: Name;
  /** One sentence. Editors show it. */
  description: string;
  /** All parameters except `fault` and `target`, which every fault has. */
  parameters: z.ZodObject<Shape, z.core.$strict>;
  /** Roles of the nodes that it can be applied to. */
  targets: 'any' | readonly NodeRole[];
  /** Parameters that name nodes other than the target (`peersSchema`). */
  peers: readonly (keyof Shape & string)[];
  /** What the kernel has to support. Tried before a stack is brought up, and by `doctor`. */
  needs: readonly Trial<Step>[];
  /** What a stack gets for it, unless the stack has that key itself. */
  addOns?: AddOnValues;
  /** Its injection removes the node's container, and makes another one. */
  replacesContainer?: true;
  /** Its injection waits until PostgreSQL has stopped, for up to `timeout('gracefulStop')` longer than others. */
  waitsForStop: boolean;
  /** Start of the rejoin time: the heal, or the injection if Patroni itself brings the node back. */
  returnsFrom: 'heal' | 'injection';
  /** It deletes or replaces data. A compose project that is not ours is spared it. */
  erasesData?: true;
  /** It may make its target wait for a disk. From then on, a busy disk excuses no failure. */
  stallsDisk?: true;
  /** Its target loses what was not synced. */
  dropsUnsynced?: true;
  /** What it breaks: the target, the network around it, or nothing (an operation, or a mistake in one). */
  breaks: 'target' | 'network' | 'operation';
  /** What `explore` draws from. Absent where the fault needs a plan around it, as an upgrade does. */
  variants?: readonly Variant<NoInfer<z.input<z.ZodObject<Shape, z.core.$strict>>>>[];
  traits(step: Step): FaultTraits;
  /** Checks that the schema cannot express, such as parameters that contradict each other. */
  problems?(step: Step, situation: TargetSituation): ParameterProblem[];
  /** What it does to each node. The run's target turns that into an action, so the fault is possible on all targets. */
  effect?(step: Step): Does;
  /** Says that its code needs no container. Returns why a target without an engine still refuses the step, or null. */
  withoutEngine?(step: Step): string | null;
}

/** The keys that every fault step has. */
type CommonShape<Name extends string> = Readonly<{ fault: z.ZodLiteral<Name>; target: typeof targetSchema }>;

type StepSchema<Name extends string, Shape extends z.ZodRawShape> = z.ZodObject<
  CommonShape<Name> & Shape,
  z.core.$strict
>;

/** A definition with the schema of its whole step. `Does` is its effect, or `never` if it has none. */
export type Fault<Name extends string, Shape extends z.ZodRawShape, Does> = FaultDefinition<
  Name,
  Shape,
  z.output<StepSchema<Name, Shape>>,
  Does
> & { step: StepSchema<Name, Shape> };

/** Defines a fault. It takes part in scenarios, runs and judging once registry.ts lists it. */
export function defineFault<const Name extends string, Shape extends z.ZodRawShape, Does extends Effect = never>(
  definition: FaultDefinition<Name, Shape, z.output<StepSchema<Name, Shape>>, Does>,
): Fault<Name, Shape, NoInfer<Does>> {
  const common: CommonShape<Name> = {
    fault: z.literal(definition.name).describe(definition.description),
    target: targetSchema,
  };
  const step = z.strictObject({ ...common, ...definition.parameters.shape }) as StepSchema<Name, Shape>;
  return { ...definition, step };
}
