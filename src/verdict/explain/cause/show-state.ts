import { isUpperLimit } from '../../../core/comparison.js';
import { durationOf, longest } from '../../../core/interval.js';
import { hasTag } from '../../checks/index.js';
import { upperBound } from '../../checks/kinds/failover-time.js';
import type { Check } from '../../checks/result.js';
import type { Analysis } from '../../measure/analysis.js';
import { neverBegan } from '../../measure/events/facts.js';
import { findFaultMs } from '../../measure/events/fault-clock.js';
import { vainWaits } from '../../measure/events/waits.js';
import { findCutOffMs } from '../../measure/outage/downtime.js';
import type { OutageRecord } from '../../measure/outage/record.js';
import { listOutageSummaries } from '../../measure/outage/summaries.js';
import { stalenessOf } from '../../measure/reads/reads.js';
import { HANG_MS, isWithin } from './answers.js';
import { describeState, type SeenState } from './describe-state.js';
import { findRefusedStep } from './refusals.js';
import { showOutage } from './show-outage.js';
import { readState, type Moment } from './state.js';

type When = Pick<Moment, 'use' | 'atMs' | 'isOfAllNodes'> & Partial<Pick<Moment, 'time' | 'outage'>>;

/**
 * Returns the state at a moment at which the harm went on. The `missed` checks only help to choose that moment, so every
 * run whose load began has a state, whatever its verdict.
 */
export function showState(analysis: Analysis, missed: readonly Check[]): SeenState | undefined {
  const { facts } = analysis;
  if (neverBegan(facts)) return undefined;
  const faultMs = findFaultMs(facts);
  const [ofCheck] = missed.flatMap((check) => findMomentOfCheck(check, analysis) ?? []);
  const when = findSplitBrain(analysis) ?? (ofCheck && ofCheck.atMs > faultMs ? ofCheck : findHarm(analysis, missed));
  const time = { fromMs: when.atMs - HANG_MS, toMs: when.atMs + HANG_MS };
  const outage = { ...time, fromMs: Math.min(time.fromMs, faultMs) };
  return describeState(readState({ analysis, facts, outage, time, ...when }));
}

/** Whether a run that passes has seen harm all the same, which its scenario expects or excuses. */
export function hasToleratedHarm(analysis: Analysis, checks: readonly Check[]): boolean {
  const { splitBrain, routeOutages, rejoin } = analysis;
  return (
    splitBrain.all.stale.length > 0 ||
    routeOutages[0].records.some(({ end }) => end) ||
    rejoin.obstacle !== null ||
    checks.some(({ hazard }) => hazard !== undefined)
  );
}

/** The middle one of the stale writes, in the longest time in which two nodes took writes beside each other. */
function findSplitBrain({ splitBrain }: Analysis): When | undefined {
  const { stale, periods } = splitBrain.all;
  const period = longest(periods);
  const beside = stale.filter((ack) => period && isWithin(ack, period));
  const acks = beside.length > 0 ? beside : stale;
  return toWhen('write', acks[acks.length >> 1]?.t, true);
}

/** The gravest harm that the history shows by itself. Without any, the end of the load. */
function findHarm(analysis: Analysis, missed: readonly Check[]): When {
  const { facts, routeOutages, rejoin, nodeErrors } = analysis;
  const { records } = routeOutages[0];
  const unended = records.find(({ end }) => end);
  if (unended) return findMomentOfOutage(unended, analysis);
  const refused = findRefusedStep(analysis);
  if (refused) return { use: 'write', atMs: refused.toMs, isOfAllNodes: true };
  const isUnhealthy = rejoin.obstacle !== null || nodeErrors.length + vainWaits(facts, ['recovered']).length > 0;
  const isOfOutage = missed.some(({ name }) => hasTag(name, 'write-outage'));
  const outage = records.find((record) => isOfOutage || (!isUnhealthy && durationOf(record) >= HANG_MS));
  return outage ? findMomentOfOutage(outage, analysis) : findEnd(analysis);
}

function findMomentOfOutage(record: OutageRecord, analysis: Analysis): When {
  const limitMs = upperBound(analysis) ?? Infinity;
  const { use, atMs, time, outage } = showOutage(
    { record, limitMs, facts: analysis.facts, use: 'write' },
    analysis,
  ).state;
  return { use, atMs, time, outage };
}

function findMomentOfCheck(check: Check, analysis: Analysis): When | undefined {
  const { facts } = analysis;
  if (check.name === 'stale-reads') return toWhen('read', findStaleMs(analysis));
  if (check.name === 'clients') return toWhen('write', findClientMs(check, analysis));
  // A loss is decided by the node that takes over.
  if (check.name === 'lost-writes') return toWhen('write', findTakeoverMs(analysis), true);
  if (check.name === 'archive') return findEnd(analysis);
  if (hasTag(check.name, 'told-apart')) return undefined;
  if (hasTag(check.name, 'of-end')) return findAbsence(analysis);
  const requests = [facts.reads, facts.writes, facts.directWrites].flatMap((all) =>
    all.filter(({ id }) => check.evidence.includes(id)),
  );
  // The evidence may end with the first request that went well again.
  const middle = requests[(requests.length - 1) >> 1];
  return middle && toWhen(middle.kind === 'read' ? 'read' : 'write', middle.t, true);
}

function toWhen(use: When['use'], atMs: number | undefined, isOfAllNodes = false): When | undefined {
  return atMs === undefined ? undefined : { use, atMs, isOfAllNodes };
}

/** When another node took the leader key, after the first lost write had been sent. */
function findTakeoverMs({ facts, ledger: { lost }, leadership }: Analysis): number | undefined {
  const [first] = lost;
  const taken = facts.leaderKeys.find(
    ({ op, holder, t }) => first && op === 'put' && t > first.startMs && holder !== first.node,
  );
  return (taken ?? leadership.change)?.t;
}

/** The first read that was staler than the limit. A count has no such read, so the middle one stands for all. */
function findStaleMs({ facts, staleReads: { reads }, scenario }: Analysis): number | undefined {
  const limit = scenario.expect.staleReads;
  const limitMs = isUpperLimit(limit) && !limit.isCount ? limit.value : Infinity;
  return (reads.find((read) => (stalenessOf(read, facts) ?? 0) > limitMs) ?? reads[reads.length >> 1])?.t;
}

/** The limit of a node that came back too late, or else the end of the load. */
function findAbsence(analysis: Analysis): When {
  const { rejoin: expected } = analysis.scenario.expect;
  const { ms, healedMs } = analysis.rejoin;
  const limitMs = typeof expected === 'object' ? expected.within.ms : Infinity;
  const isLate = ms !== null && healedMs !== null && ms > limitMs;
  return isLate ? { use: 'read', atMs: healedMs + limitMs } : findEnd(analysis);
}

/** Shortly before the end of the load, or before the heal that follows an abort. */
function findEnd({ facts, leadership }: Analysis): When {
  const atMs = Math.max(facts.load.fromMs, Math.min(facts.load.toMs, findCutOffMs(facts)) - HANG_MS);
  const route = facts.proxyServers.findLast(
    ({ backend, server, t }) => backend === 'postgres_rw' && server === leadership.after && t <= atMs,
  );
  // While the leader is served, the route for reads tells more about the other nodes.
  return { use: route?.up === false ? 'write' : 'read', atMs, isOfAllNodes: true };
}

/** When the RTO passed in the longest outage of a client that has failed, or else shortly before its end. */
function findClientMs({ limits = [] }: Check, analysis: Analysis): number | undefined {
  const [worst] = listOutageSummaries(analysis)
    .filter(({ sender }) => limits.some(({ client, verdict }) => client === sender && verdict === 'fail'))
    .sort((a, b) => b.measuredMs - a.measuredMs);
  if (!worst) return undefined;
  const { fromMs, toMs } = worst;
  const limitAtMs = fromMs + (analysis.scenario.userOptions?.rtoMs ?? Infinity);
  return Math.min(limitAtMs, Math.max((fromMs + toMs) / 2, Math.min(toMs, analysis.facts.load.toMs) - HANG_MS));
}
