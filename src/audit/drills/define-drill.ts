import type { ObjectiveName, Standard } from '../../rules/weigh/standard.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import type { ConsumerSlot } from '../../verdict/hazards/promises.js';
import type { Situation } from '../../rules/rule.js';
import type { HarmKind } from '../../verdict/hazards/harms.js';

export type Steps = NonNullable<ScenarioInput['steps']>;

/** What a user's cluster is, beside its settings. */
export interface RealCluster extends Standard {
  /** The member that is to lead at the end of the game day. */
  leader: string;
  /** The members that switchovers reach without risk, in the order in which they are to lead. */
  turns: readonly string[];
  /** The ports of the members' PostgreSQL. */
  ports: number[];
  /** Whether it runs in containers of this machine. */
  isLocal: boolean;
}

/** One way to do a drill. */
export interface Course extends Pick<ScenarioInput, 'load' | 'recoveryTimeout' | 'placement'> {
  steps: Steps;
  /** In place of the drill's title. */
  title?: string;
  /** In place of the drill's demands. */
  demands?: readonly Demand[];
  /** Whether the configuration promises that writes come back while the fault lasts. */
  isSurvived: boolean;
  /** The harms that the steps force on purpose. The run expects them, and the page shows them. */
  forces?: readonly HarmKind[];
  /** What the settings foretell beyond what follows from the steps. */
  forecast?: { outageMs?: number; canLoseWrites?: boolean };
  /** The twin gets a logical subscriber with such a slot. */
  consumer?: ConsumerSlot;
}

/** What a drill's run is held to, beside the objectives. `leader-stays` holds only where the drill is survived. */
export type Demand =
  | 'takeover'
  | 'leader-stays'
  | 'writes-return'
  | 'old-leader-returns'
  | 'readers-leave'
  | 'loses-nothing';

/** One thing that goes wrong in production. No code outside its file asks for its name. */
export interface DrillKind {
  /** Users choose it by this name, and stored results have it. */
  name: string;
  title: string;
  /** What it does, as the subject of a headline: "a hung Patroni". */
  failure: string;
  /** For the plan of a game day: "the leader's host". */
  hits: string;
  /** A game day begins with the lowest, and a fix is tried in the lowest that has shown its harm. */
  harshness: number;
  /** What it puts the cluster in. Rules name these as the places in which a mistake shows. */
  situations: readonly Situation[];
  /** The objectives that are not met without it, whatever `--drills` says. */
  neededBy: readonly ObjectiveName[];
  demands: readonly Demand[];
  /** Every cluster has to survive it. It misses the RTO even without a limit, and is needed where no other drill fits. */
  isBasic?: true;
  /** Why no setting helps, where none does. */
  noRemedy?: string;
  /** Its course on a twin; undefined where it does not apply to the cluster. */
  course: (standard: Standard) => Course | undefined;
  /** Why it has no course, where a reader would miss it. */
  whyNot?: (standard: Standard) => string | undefined;
  /** A twin does not run it. */
  isOnlyReal?: true;
  /**
   * Its courses on a user's cluster, the best first, since not every target can take the same faults. By default that of
   * the twin. `twin-only`: the plan lists it as left out. None: another drill covers it there.
   */
  onCluster?: (twin: Course, cluster: RealCluster) => Course[] | 'twin-only';
}

/** A drill, made to fit a cluster. */
export type Drill = Omit<DrillKind, 'course' | 'onCluster'> & Course;

export function fitted(kind: DrillKind, course: Course): Drill {
  return { ...kind, ...course };
}
