import type { RunStart } from '../history/events.js';
import type { DrillName } from '../rules/rule.js';
import type { Measure, ObjectiveName } from './measures.js';

/** The result of an audit: the contract of audit.json. Paths of runs are relative to its directory. */

export interface Observation extends Measure {
  drill: DrillName;
  /** The title of the drill. */
  when: string;
  run: string;
}

/**
 * `proven`: the harm is gone. `helps`: it is smaller, and remains. Only these two are recommended. `within-spread`: the
 * difference could be chance.
 */
export type FixStatus = 'proven' | 'helps' | 'within-spread' | 'no-help' | 'not-tried';

export interface TriedFix {
  /** One for each setting. */
  changes: string[];
  /** What has to be true before the change is made. */
  preconditions?: readonly string[] | undefined;
  cost: string;
  status: FixStatus;
  /** The same drill with the fix. */
  after?: Observation | undefined;
  whyNotTried?: string | undefined;
}

/** What a rule says of the configuration. */
export interface Remark {
  rule: string;
  text: string;
  /** "patroni.yml:12"; null where no file has a place for it. */
  at: string | null;
  fix?: TriedFix | undefined;
}

export interface Finding {
  harm: Observation;
  /** Further harms with the same cause. */
  others: Observation[];
  /** Absent where no rule knows one. */
  cause?: Remark;
  /** What is left to do where no fix is recommended. */
  advice?: string | undefined;
  /** No setting meets the objective that it misses. */
  isUnreachable: boolean;
  /** No configuration survives its drill, so it decides nothing. */
  standsApart?: true;
}

export interface ObjectiveOutcome {
  name: ObjectiveName;
  /** "45 s"; null: the user set none, and what the configuration promises holds. */
  limit: string | null;
  state: 'met' | 'missed' | 'unknown';
  /** Why it is undecided, or missed without a measure. */
  reason?: string | undefined;
  /** The worst that a drill measured. */
  worst: Observation | null;
}

export interface DrillOutcome {
  name: DrillName;
  title: string;
  state: 'passed' | 'harm' | 'inconclusive' | 'skipped' | 'error' | 'not-run';
  /** Why it has no result. */
  reason?: string | undefined;
  run: string | null;
  measures: Measure[];
}

/** How to make the recommended changes. The audit makes none of them. */
export interface Remedies {
  /** The command that applies audit.patch; null without a patch. */
  patchCommand: string | null;
  /** For the dynamic settings of a cluster that runs. */
  editConfig: string | null;
  /** What neither of them changes. */
  byHand: string[];
}

export interface AuditResult {
  schemaVersion: 1;
  state: 'static' | 'incomplete' | 'complete';
  /** `fail`: an objective is missed. */
  verdict: 'pass' | 'fail' | 'inconclusive' | 'error';
  headline: string;
  /** What was audited. */
  subject: string;
  startedAt: string;
  durationMs: number;
  seed: number;
  versions: RunStart['versions'] | null;
  /** Why the audit ended early. */
  error?: string | undefined;
  rtoMs: number | null;
  objectives: ObjectiveOutcome[];
  /** Worst first. */
  findings: Finding[];
  /** What the rules say, and no drill has shown. */
  warnings: Remark[];
  drills: DrillOutcome[];
  remedies: Remedies;
  /** What the twin cannot show. */
  limits: string[];
}

export function isRecommended(fix: TriedFix | undefined): boolean {
  return fix?.status === 'proven' || fix?.status === 'helps';
}
