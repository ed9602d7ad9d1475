import type { Analysis } from '../analysis.js';
import { longestWriteMs } from '../outage/longest-write.js';
import { durationOf } from '../../../core/interval.js';
import { strandedAtMs } from '../routes/stranded.js';
import { isCutShort } from '../outage/downtime.js';
import type { Unanswered } from '../outage/unanswered.js';
import { findFaultTime } from '../events/heals.js';
import { FROZEN_CONNECTIONS } from '../../../cluster/components/known-bugs/table.js';

/** Sessions that still hang this long after the cluster's outage are not about to end with it. */
export const HANG_MS = 10_000;

/** The longest that the load or a driver went without an answer. */
export interface Hang {
  /** The name of the driver; absent for the sessions of the load. */
  client?: string;
  ms: number;
  lastsUntilHeal: boolean;
  /** A known bug that held the driver up, or may have. */
  suspectedBug?: string | undefined;
}

/** Undefined without a driver, if the load gives its statements up: it then does not show how long they would hang. */
export function longestHangOf(analysis: Analysis): Hang | undefined {
  const { scenario, facts, clients } = analysis;
  const hangs = clients.map(({ name, outageMs, downtime, outlastedFault, state, suspectedBug }): Hang => {
    const lastsUntilHeal = !isCutShort(analysis) && (outlastedFault || state === 'not-recovered');
    return { client: name, ms: downtime?.ms ?? outageMs, lastsUntilHeal, suspectedBug };
  });
  if (scenario.load.statementTimeout.ms >= PATIENT_MS) {
    const writes = facts.writes.filter((one) => one.t - one.startMs < HANG_MS || !strandedAtMs(one, facts));
    const [ms, fault] = [longestWriteMs({ ...facts, writes }), findFaultTime(analysis)];
    hangs.unshift({ ms, lastsUntilHeal: fault !== null && ms > durationOf(fault) - 1000 });
  }
  return hangs.toSorted((a, b) => b.ms - a.ms)[0];
}

/** No drill holds its fault for as long. */
const PATIENT_MS = 600_000;

/** "open sessions hung", "jdbc could not write". */
export function describeHang({ client }: Hang): string {
  return client === undefined ? 'open sessions hung' : `${client} could not write`;
}

/**
 * The connections without a timeout that never got an answer, but those that a virtual IP left behind, as it does in
 * every cluster. `bug` is a known one that explains some of them.
 */
export function neverAnsweredOf(analysis: Analysis): { count: number; bug?: string | undefined } {
  const places = listUnexcusedPlaces(analysis);
  return {
    count: places.reduce((sum, { hung, stranded = 0 }) => sum + hung - stranded, 0),
    bug: places.find(({ bug }) => bug)?.bug,
  };
}

/** The places where connections hung, without those that a bug of the test cluster explains. */
export function listUnexcusedPlaces({ scenario, unanswered }: Analysis): Unanswered['places'] {
  // As in an audit, a bug of the test cluster's own HAProxy misses no RTO.
  const { project, versions, settings } = scenario.stack;
  // A twin has no workaround once the user has named a release that can have the bug.
  const isOfUser = project !== undefined || versions?.['haproxy'] !== undefined || settings.haproxyWorkaround === false;
  const ofTestCluster = isOfUser ? [] : [FROZEN_CONNECTIONS.id];
  const excusedBugs = scenario.expect.excusedBugs ?? ofTestCluster;
  return (unanswered?.places ?? []).filter(({ bug }) => bug === undefined || !excusedBugs.includes(bug));
}
