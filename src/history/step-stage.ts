import type { Base } from './events.js';
import type { ClusterProblem } from './no-cluster.js';

/** One stage of an action: a step such as `sql` or `surge`, on one node or on the whole cluster. */
export interface StepStage extends Base {
  kind: 'step';
  /** Identifies the action within the run, from 1. */
  action: number;
  /** Index among the single steps of the scenario, from 0. */
  step: number;
  /** The key of the step: `sql`. */
  name: string;
  /** What it does, in one short line. */
  label: string;
  node?: string;
  effect: StepEffect;
  stage: 'began' | 'ended' | 'undone';
  /** For `began`: a heal will stop or undo it. */
  isHealable?: true;
  /** For `undone`: when the undo began. For `ended`, only if a heal or its timeout stopped it: when that began. */
  sinceMs?: number;
  /** What came of it: "exit code 1: no such file". */
  outcome?: string;
  /** What the scenario expected; only where the outcome differs. */
  missed?: string;
  problem?: LeadProblem;
  /** A command in the background has ended with an error before its heal. Absent in older histories. */
  diedEarly?: true;
}

/**
 * Why a `lead` step found no whole cluster: its node has not got the lead or the route, or a node does not follow.
 * `not-tried` is no defect: on the user's cluster, no switchover without risk leads to the node.
 */
export interface LeadProblem extends Partial<Pick<ClusterProblem, 'text' | 'setting' | 'sign'>> {
  kind: 'no-lead' | 'no-route' | 'stuck' | 'not-tried';
  node: string;
  logLine?: string | undefined;
}

/** `load`: the stack is as before once the step is over. `change`: it may not be, whatever an undo claims. */
export type StepEffect = 'none' | 'load' | 'change';

/** "sql on patroni1 (CHECKPOINT)" */
export function describeStep({ name, node, label }: Pick<StepStage, 'name' | 'node' | 'label'>): string {
  return `${name}${node === undefined ? '' : ` on ${node}`} (${label})`;
}
