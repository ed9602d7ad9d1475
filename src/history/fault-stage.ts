import type { Base } from './events.js';
import type { FailureMode } from './failure-mode.js';
import type { LostAnswer } from './lost-answer.js';

/** One step in the life cycle of a fault. */
export interface FaultStage extends Base {
  kind: 'fault';
  /** Identifies the injection within the run, from 1. */
  injection: number;
  fault: string;
  /** For the fault `operation`: `switchover`. Absent in older runs. */
  operation?: string;
  /** The target as written in the scenario: `leader`. */
  target: string;
  /** The node that the target resolved to. */
  node: string;
  /** Index among the single steps of the scenario, from 0. */
  step?: number;
  /** `reapplied`: another step started its container or a peer, and this fault was injected again. */
  stage: 'journaled' | 'injecting' | 'effective' | 'reapplied' | 'healing' | 'healed' | 'failed';
  /** For `failed`: the step is optional, and its node was in no state to take it. The run went on. */
  isPassedOver?: true;
  /** For `healed`: the fault is over, but its program is not back. */
  isStillDown?: true;
  /** For `healing`: when the check began that the fault was still in force. Absent where there was none. */
  checkedMs?: number;
  /** For `healing`: what had ended the fault before. */
  lapse?: string;
  /** For `healing`: why the check has no result. */
  unchecked?: string;
  /** The fault was done to the host of that node, and this one runs there too. */
  beside?: string;
  /** The node was hit with its host or as one of a list, and led the DCS at that time. */
  leadsDcs?: true;
  /**
   * The leader's HA cycle for which a brief fault had to be in force. After that, the fault is a kinder one.
   * Null: no cycle was seen, so the fault came at an unknown moment.
   */
  dueMs?: number | null;
  /** The host gave up its virtual IPs, which it would not do in a real failure. */
  withdraws?: true;
  /** For `effective` of a dead host or a cut: no packet of the node reaches our clients, not even a reset. */
  isSilent?: true;
  /** The proof of this stage: "exit code 137", "DROP counter 14 packets". */
  proof?: string;
  /** For `effective` of commit-answer-lost. Absent in older runs. */
  lostAnswers?: LostAnswer[];
  /**
   * For `effective`, if Patroni was asked. Where an older history lacks it, an operation was accepted or a second node
   * refused.
   */
  outcome?: FaultOutcome;
  /** When Patroni refused the operation; `t` is the time of the request. Absent in older runs. */
  refusedMs?: number;
  /** For a failure that `watch` saw and no run injected: what it amounts to. */
  seenMode?: FailureMode;
}

/**
 * How Patroni answered an operation or a second node. `open`: an operation continues after its answer (`503 … status
 * unknown`), its answer was lost, or a second node was neither refused nor admitted.
 */
export type FaultOutcome = 'accepted' | 'refused' | 'admitted' | 'open';
