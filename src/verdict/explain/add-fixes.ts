import { isUpperLimit } from '../../core/comparison.js';
import { sentence } from '../../core/words.js';
import type { FixAdvice } from '../../scenario/file/files-say.js';
import type { Check } from '../checks/result.js';
import { LATE_RESTART } from '../checks/mistakes.js';
import { findUserLimitMs } from '../checks/route-limits.js';
import type { Analysis } from '../measure/analysis.js';
import { listRestartDrops } from '../measure/outage/restart-drop.js';
import { listClientRecords } from '../measure/routes/client-records.js';
import { findWorstMs, type TimedOutage } from '../model/adviser.js';
import type { Cause } from './explain-cause.js';
import { findReadFix } from './read-fix.js';
import { timeRecords } from './timed-outages.js';
import { findTimerFix } from './timer-fix.js';

/** The rules whose fixes come from an estimate. A measurement takes their place. */
const RULES_OF_TIMERS = ['slow-failover', 'slow-crash-recovery'];

/** Their fixes avoid the failover or the demotion altogether, so its timers say nothing about the limit. */
const RULES_OF_NEEDLESS_OUTAGES = [LATE_RESTART, 'short-retry-timeout'];

/** Gives the causes of a run the fixes that follow from its records. `failed` are the checks that were missed. */
export function addFixes(causes: readonly Cause[], failed: readonly Check[], analysis: Analysis): Cause[] {
  const withTimers = addTimerFix(causes, failed, analysis);
  const ofReads = failed.find(({ name }) => name === 'read-outage');
  const isAdvised = causes.some(({ check, mistake }) => check === ofReads?.name && mistake);
  const fix = ofReads && !isAdvised && findReadFix(analysis);
  return fix ? addFix(withTimers, ofReads, fix, analysis) : withTimers;
}

function addTimerFix(causes: readonly Cause[], failed: readonly Check[], analysis: Analysis): Cause[] {
  const { writeOutage: limit, leader } = analysis.scenario.expect;
  // A leader that should have stayed is not helped by a quicker failover.
  if (!isUpperLimit(limit) || (leader === 'stays' && analysis.leadership.change)) return [...causes];
  if (causes.some(({ mistake }) => RULES_OF_NEEDLESS_OUTAGES.includes(mistake?.rule ?? ''))) return [...causes];
  const missed = failed
    .map((check) => ({ check, outages: listOutages(check, analysis).filter((one) => findWorstMs(one) > limit.value) }))
    .filter(({ outages }) => outages.length > 0);
  const [first] = missed;
  if (!first) return [...causes];
  const isOfTimers = ({ mistake }: Cause): boolean => RULES_OF_TIMERS.includes(mistake?.rule ?? '');
  const others = causes.map((cause): Cause => {
    const { fixes: _fixes, remedy: _remedy, ...rest } = cause;
    return isOfTimers(cause) ? rest : cause;
  });
  const outages = missed.flatMap((one) => one.outages);
  const fix = findEstimatedFix(others, analysis) ?? findTimerFix(outages, limit.value, analysis);
  if (fix) return addFix(others, first.check, fix, analysis);
  // The estimate also has timers that no record shows, such as that of a holder which keeps its virtual IP.
  const likely = analysis.scenario.filesSay?.warnings.find(({ isLikelyMiss }) => isLikelyMiss);
  if (likely?.fix && !causes.some(isOfTimers))
    return addFix(causes, first.check, { ...likely.fix, isEstimate: true }, analysis);
  return likely ? [...causes] : others;
}

/** Other routes and clients have the limit of the load only where the user has set it. */
function listOutages({ name }: Check, analysis: Analysis): TimedOutage[] {
  const { routeOutages, clients, facts } = analysis;
  const [load, ...others] = routeOutages;
  if (name === 'write-outage')
    return timeRecords([...load.records, ...listRestartDrops(facts, analysis)], facts.config, analysis);
  if (findUserLimitMs(analysis, 'writeOutage') === undefined) return [];
  if (name === 'routes') return others.flatMap((route) => timeRecords(route.records, route.facts.config, analysis));
  if (name !== 'clients') return [];
  return clients.flatMap((client) => {
    const { config } = (routeOutages.find((route) => route.name === client.route) ?? load).facts;
    return timeRecords(listClientRecords(client, analysis), config, analysis);
  });
}

/**
 * Returns the estimate's fix where the next outage has timers that this one had not: those of the user's DCS, which the
 * test cluster lacks, or the wait for a standby that another fix brings.
 */
function findEstimatedFix(causes: readonly Cause[], { scenario: { filesSay } }: Analysis): FixAdvice | undefined {
  const { warnings = [], doubts = [] } = filesSay ?? {};
  const addsStandby = causes.some(({ fixes = [] }) =>
    fixes.some(({ edits = [] }) =>
      edits.some((edit) => edit.of === 'dynamic' && edit.path[0] === 'synchronous_mode_strict'),
    ),
  );
  const fix = warnings.find(({ rule }) => rule === 'slow-failover')?.fix;
  return fix && (addsStandby || doubts.some(({ addsMs }) => addsMs)) ? { ...fix, isEstimate: true } : undefined;
}

function addFix(causes: readonly Cause[], check: Check, fix: FixAdvice, { facts }: Analysis): Cause[] {
  const own = causes.find((cause) => cause.check === check.name);
  const cause = own ?? { check: check.name, finding: sentence(check.reason ?? check.name, facts.patroniNodes) };
  const { changes, checkFirst = [], cost = [] } = fix;
  const remedy = [changes, checkFirst, cost, cause.remedy ?? []].flat().join(' ');
  const fixed = { ...cause, remedy, fixes: [fix, ...(cause.fixes ?? [])] };
  return own ? causes.map((one) => (one === own ? fixed : one)) : [...causes, fixed];
}
