import type { Analysis } from '../measure/analysis.js';
import { durationOf } from '../../core/interval.js';
import { findEarlyMisroutes } from '../measure/routes/proxy-start.js';
import type { Check } from '../checks/result.js';
import { causeOf, listStandingFailures } from '../checks/verdict.js';
import { findLongestDowntime, isCutShort } from '../measure/outage/downtime.js';
import { longestHangOf, neverAnsweredOf, type Hang } from '../measure/drill/hang.js';
import { findLastingReadOutage, outageUntilHeal } from '../measure/drill/until-heal.js';
import { isExplainedByMachine } from '../checks/turning-doubts.js';

/** What the checks of `expect.drill` have measured, for the page of an audit or a game day. */
export interface DrillSummary {
  /** Why the run did not come to its end; absent if it did. */
  brokenOff?: string;
  /** The code of the error that broke it off. */
  errorCode?: string;
  /** The checks that failed only because the run was broken off. Absent in results of earlier releases. */
  excused?: string[];
  /** The longest series of write outages that count together. */
  downtime?: { ms: number; outages: number };
  /** Writes were still down when the run gave up waiting, or when it was cut short during that downtime. */
  unended?: 'for-good' | 'cut-short' | undefined;
  /** The length of a read outage that only a heal ended. */
  lastingReadOutageMs?: number;
  /** Only a heal ended a write outage, or nothing did. */
  lastsUntilHeal: boolean;
  /** For how long a proxy sent sessions for writes to replicas at its start. */
  proxyStartMs?: number | undefined;
  hang?: Hang | undefined;
  neverAnswered: ReturnType<typeof neverAnsweredOf>;
}

export function drillSummaryIn(analysis: Analysis, checks: readonly Check[]): { drill?: DrillSummary } {
  const { scenario, facts } = analysis;
  if (!scenario.expect.drill) return {};
  const brokenOff = causeOf('pass', [], facts.aborted);
  const standing = listStandingFailures(analysis, checks);
  const failed = checks.filter((check) => (check.found ?? check).verdict === 'fail' && !isExplainedByMachine(check));
  const excused = facts.aborted ? failed.filter((check) => !standing.includes(check)) : [];
  const [downtime, reads] = [findLongestDowntime(analysis), findLastingReadOutage(analysis)];
  const isUnended = isCutShort(analysis) ? downtime?.first === null : analysis.outage.neverEnded;
  return {
    drill: {
      ...(brokenOff !== null && { brokenOff, errorCode: facts.aborted?.code ?? '' }),
      excused: excused.map(({ name }) => name),
      ...(downtime && { downtime: { ms: downtime.downMs, outages: downtime.parts.length } }),
      ...(isUnended && { unended: isCutShort(analysis) ? 'cut-short' : 'for-good' }),
      ...(reads && { lastingReadOutageMs: durationOf(reads) }),
      lastsUntilHeal: outageUntilHeal(analysis) !== null,
      proxyStartMs: findEarlyMisroutes(analysis)?.ms,
      hang: longestHangOf(analysis),
      neverAnswered: neverAnsweredOf(analysis),
    },
  };
}
