import type { OpenQuestion } from '../../scenario/file/files-say.js';
import type { HarmKind } from '../hazards/harms.js';

export type CheckVerdict = 'pass' | 'fail' | 'inconclusive';

export type Verdict = CheckVerdict | 'skipped' | 'error';

/** Something other than the cluster that may have caused what a check found. */
export interface Doubt {
  /**
   * `lapse`: a fault ended before its heal. `measurement`: an observer was blind, the harness was late, or
   * the user's load was too light. `configuration`: the test cluster lacks a part of the user's.
   */
  kind: 'load' | 'measurement' | 'lapse' | 'interruption' | 'abort' | 'configuration';
  reason: string;
  /** The most that it can have added to a time. Absent: it can explain all of the finding. */
  explainsMs?: number;
  evidence?: number[];
  /** The user's answer would settle it. */
  question?: OpenQuestion;
}

/** One thing that has failed within a check. */
export interface FailedPart {
  /** The same in every run in which the same thing fails. */
  key: string;
  reason: string;
}

export interface Check {
  name: string;
  verdict: CheckVerdict;
  expected: string;
  measured: string;
  /** Ids of the first few events that prove it. */
  evidence: number[];
  /** For a fail or inconclusive: the cause in one sentence. */
  reason?: string;
  /** For a check of several limits, such as those of each client: each with its own result. */
  limits?: (Pick<Check, 'name' | 'verdict' | 'expected' | 'measured'> & { client?: string })[];
  /** For a time that was too long: by at least how much. */
  excessMs?: number;
  /** For `write-outage`: the promotion itself came after the limit, so no other route would have met it. */
  isMissedOnAnyRoute?: true;
  /** For an inconclusive check: what it found, before its doubts were weighed. */
  found?: Pick<Check, 'verdict' | 'reason'>;
  /** Also those that explain too little to turn the verdict. */
  doubts?: Doubt[];
  /** For a check that is about several kinds of harm: those that have failed it. */
  harms?: HarmKind[];
  /** For a failed check whose `reason` has only the first of its failures: each of them. */
  failures?: FailedPart[];
  /** It is inconclusive, but its doubt can turn no result, so the verdict of the run does not depend on it. */
  isNote?: true;
  /** It would be a fail, but this known hazard explains it, and the scenario has `knownHazards: pass`. */
  hazard?: string;
  /** The message of the exception that the check has thrown. */
  crash?: string;
}
