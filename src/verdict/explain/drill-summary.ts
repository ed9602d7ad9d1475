import type { Analysis } from '../measure/analysis.js';
import { findEarlyMisroutes } from '../measure/routes/proxy-start.js';
import type { Check } from '../checks/result.js';
import { causeOf, listStandingFailures } from '../checks/verdict.js';
import { longestHangOf, neverAnsweredOf, type Hang } from '../measure/drill/hang.js';
import { isExplainedByMachine } from '../checks/turning-doubts.js';

/** What the page of an audit or a game day needs of a drill, beside its checks and outages. */
export interface DrillSummary {
  /** Why the run did not come to its end; absent if it did. */
  brokenOff?: string;
  /** The code of the error that broke it off. */
  errorCode?: string;
  /** The checks that failed only because the run was broken off. Absent in results of earlier releases. */
  excused?: string[];
  /** For how long a proxy sent sessions for writes to replicas at its start. */
  proxyStartMs?: number | undefined;
  hang?: Hang | undefined;
  neverAnswered: ReturnType<typeof neverAnsweredOf>;
}

export function drillSummaryIn(analysis: Analysis, checks: readonly Check[]): { drill?: DrillSummary } {
  const { scenario, facts } = analysis;
  if (!scenario.isDrill) return {};
  const brokenOff = causeOf('pass', [], facts.aborted);
  const standing = listStandingFailures(analysis, checks);
  const failed = checks.filter((check) => (check.found ?? check).verdict === 'fail' && !isExplainedByMachine(check));
  const excused = facts.aborted ? failed.filter((check) => !standing.includes(check)) : [];
  return {
    drill: {
      ...(brokenOff !== null && { brokenOff, errorCode: facts.aborted?.code ?? '' }),
      excused: excused.map(({ name }) => name),
      proxyStartMs: findEarlyMisroutes(analysis)?.ms,
      hang: longestHangOf(analysis),
      neverAnswered: neverAnsweredOf(analysis),
    },
  };
}
