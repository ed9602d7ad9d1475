import type { NextStep } from '../../cluster/source/origin.js';
import type { Change, ClusterPart } from '../../cluster/topology/changes.js';
import type { ClusterTable } from '../../cluster/topology/cluster-table.js';
import type { Configuration, Promises } from '../../verdict/hazards/promises.js';
import type { Objectives } from '../rule.js';

export type ObjectiveName = 'rto' | 'rpo' | 'one-primary' | 'integrity';

/** What the files say of an objective with each value of an unknown. */
export interface Alternatives {
  /** The option that tells the value. */
  option: string;
  objective: ObjectiveName;
  /** Undefined where all values have the same result. */
  text: string | undefined;
  /** Of a guess in the table of the cluster: what the files do not tell. */
  subject?: string | undefined;
  /** Of such a guess: the routes with each of its values. */
  routes?: readonly Pick<ClusterTable, 'writes' | 'reads'>[];
  /** Of such a guess: how much longer another value makes the outage of a dead leader. */
  longer?: { ms: number; text: string } | undefined;
}

/** A part of the user's cluster that the twin lacks, or has one of ours for. */
export interface Untested extends NextStep {
  part: ClusterPart;
  kind: Change['kind'];
  /** The objectives for which all possible values of its unknown have the same result. Only drills need that value. */
  agreed?: readonly ObjectiveName[];
  /** It is a guess in the table of the cluster, so the rules know all that another value changes. */
  isGuess?: boolean;
  /** The names with which the user may accept it. Absent if it visibly changes a setting. */
  acceptable?: readonly string[] | undefined;
  /** In sentences. */
  reason: string;
  /** The lines that it is about. Absent if no file has the dynamic configuration. */
  parts?: readonly UntestedPart[];
}

/** What a drill is fitted to, and judged by. */
export interface Standard {
  configuration: Configuration;
  promises: Promises;
  objectives: Objectives;
  /** Only of a twin. */
  untested?: readonly Untested[];
  /** Only of a twin: the objectives whose result depends on an unknown with few values. */
  alternatives?: readonly Alternatives[];
}

/** A difference between the cluster and its twin that leaves objectives undecided, unless the user accepts it. */
export interface UntestedPart
  extends
    NextStep,
    Pick<Untested, 'kind'>,
    Pick<Change, 'overrules' | 'changesSettings' | 'otherRoute' | 'file' | 'guess' | 'onlyAdds' | 'isAfterRewind'> {
  /** Its name for `--accept`. Several lines can share one. */
  name: string;
  at: string;
  was: string;
  why: string;
  affects: Untested['part'];
  /** The reason with which the user has accepted it. */
  accepted?: string | undefined;
}

/** All that would decide the open objectives. */
export interface Questions {
  /** The file of answers; absent for a source that takes none. */
  file?: string | undefined;
  /** Lines for that file. Capitals, and words with a bar between them, stand for the true values. */
  lines: string[];
  /** In place of `lines`, for a source that takes no file. */
  options?: string[];
  commands: { command: string; breaksCluster: boolean }[];
}
