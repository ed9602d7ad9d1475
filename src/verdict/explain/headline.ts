import { Comparison } from '../../core/comparison.js';
import { tellingCheck } from '../checks/verdict.js';
import { findCheck } from '../checks/index.js';
import { formatDuration, plural } from '../../core/units.js';
import { hasData } from '../../scenario/file/data.js';
import type { Analysis } from '../measure/analysis.js';
import { endedUnread, neverBegan } from '../measure/events/facts.js';
import { sawLeaderKey } from '../measure/failover/leader.js';
import { countErasedWrites, describeErased } from '../measure/writes/erased-writes.js';
import { findPromotedWithoutKey } from '../measure/failover/promotion.js';
import { describeAllowedLoss } from '../checks/kinds/lost-writes.js';
import { lastLeader } from '../measure/failover/failovers.js';
import { describeUnpromoted, listTakeovers } from '../measure/failover/succession.js';
import { formatList, sentence } from '../../core/words.js';
import { SHORT_PAUSE_MS } from '../measure/outage/outage.js';
import { formatOutages, outageTotals } from '../measure/outage/outage-totals.js';
import { describeAwaitedRewind } from '../measure/outage/standby-rewind.js';
import { acknowledgedBy, describePeriods } from '../measure/writes/split-brain.js';
import type { RunResult } from './run-result.js';
import { hadNoReaders } from '../measure/reads/reads.js';
import { describeStaleReads } from '../measure/reads/stale-reads.js';
import { NEEDS_INFO } from '../measure/rejoin/rejoin-means.js';
import { describeObstacle, lastingObstacleOf } from '../measure/rejoin/stuck-node.js';
import { describeUnprotectedCommits } from '../measure/writes/unprotected-commits.js';
import { describeSites } from '../measure/failover/sites.js';
import { describeSlowWork } from '../measure/rejoin/data.js';
import { describeArchive } from '../measure/writes/archive.js';
import { describeResets } from '../measure/cluster/watchdog.js';
import { describeUnit } from '../measure/cluster/supervisor.js';
import {
  describeClients,
  describeUncheckedData,
  describeWorstService,
  listServiceNotes,
} from '../measure/routes/clients.js';
import { describeDamage } from '../measure/writes/power-loss.js';
import { describeOwnProxy } from '../measure/routes/own-proxy.js';
import { describeEarlyMisroutes } from '../measure/routes/proxy-start.js';
import { describeHeldShutdown } from '../measure/failover/held-shutdown.js';
import { describeHarmlessCut } from '../measure/failover/harmless-cut.js';
import { describeLongerHold } from '../measure/events/longer-hold.js';
import { describeCancelled } from '../measure/writes/cancelled-commits.js';
import { longest } from '../../core/interval.js';
import type { Check, Verdict } from '../checks/result.js';
import { describeBriefHeal, findOutageEnd } from '../measure/outage/endless.js';
import { describeTrouble, wasSuspended } from './heading/trouble.js';
import { describeNoCluster, hasFormed } from '../../history/no-cluster.js';

/** A healthy replica can be a few seconds behind while it turns to a new leader. */
const BADLY_STALE_MS = 5000;

type Summary = Pick<RunResult, 'headline' | 'details' | 'notes'>;

/** A sentence of the details. A `usual` one says what a result's measurements show anyway. */
type Detail = string | { usual: string };

/** What happened beside the heading, in a few sentences. A run without a measurement gets its headline here too. */
export function summarizeRun(analysis: Analysis, verdict: Verdict, checks: readonly Check[]): Summary {
  const { facts, ledger, splitBrain } = analysis;
  const summarize = (headline: string, ...details: (string | false | null)[]): Summary => ({
    headline,
    details: details.filter(Boolean).join(' '),
  });
  if (facts.aborted?.reason === 'interrupted')
    // Only the harm that was proven by then.
    return summarize(
      `The run was interrupted${neverBegan(facts) ? ' before its load began' : ''}.`,
      ledger.lost.length > 0 && sentence(describeLoss(analysis)),
      splitBrain.all.witness && describeSplitBrain(analysis, checks),
      listFailedRegardless(checks),
    );
  const trouble = describeTrouble(facts, verdict, analysis.scenario.steps.length > 0);
  const isErrorHidden = verdict === 'fail' && !wasSuspended(facts);
  if (trouble !== undefined && !isErrorHidden)
    return summarize(
      trouble,
      ledger.lost.length > 0 && sentence(describeLoss(analysis)),
      splitBrain.all.witness && describeSplitBrain(analysis, checks),
    );
  if (facts.aborted?.reason === 'inconclusive' && facts.aborted.code !== 'BASELINE_NOT_REACHED')
    return summarize('The run was aborted after its faults had begun.', listFailedRegardless(checks));
  if (facts.aborted?.reason === 'inconclusive' && verdict === 'fail')
    return summarize('This machine could not keep up, and the run was aborted.', listFailedRegardless(checks));
  if (facts.aborted?.reason === 'inconclusive')
    return summarize(
      facts.firstFaultMs === null
        ? 'This machine cannot sustain the load of the scenario: no fault was injected.'
        : 'This machine could not keep up: the run was aborted during its faults.',
    );
  if (facts.aborted?.noCluster)
    return summarize(sentence(describeNoCluster(hasFormed(facts.aborted.noCluster), verdict !== 'inconclusive')));
  if (neverBegan(facts)) return summarize('The run never began.');
  const [headline, details] = describeResult(analysis, verdict, checks);
  if (trouble !== undefined) details.unshift(trouble);
  const texts = details.map((one) => (typeof one === 'string' ? one : one.usual));
  const notes = details.filter((one) => typeof one === 'string').filter(Boolean);
  return {
    ...summarize(headline, ...texts),
    ...(notes.length > 0 && { notes }),
  };
}

/** The upper limit by which the write outage was judged: the user's, or the scenario's own if that one has decided. */
export function findOutageLimitMs(analysis: Analysis, checks: readonly Check[]): number | undefined {
  const expected = findCheck(checks, 'write-outage')?.expected;
  const limit = [analysis, analysis.withoutObjectives]
    .map((one) => one?.scenario.expect.writeOutage)
    .find((one) => String(one) === expected);
  return limit instanceof Comparison && limit.operator.startsWith('<') ? limit.value : undefined;
}

/** The headline is empty where there is an outage to tell, which heading/heading.ts does. */
function describeResult(analysis: Analysis, verdict: Verdict, checks: readonly Check[]): [string, Detail[]] {
  const { facts } = analysis;
  // A session that only reads can still tell which node took over.
  if (facts.writes.length === 0 && analysis.leadership.change)
    return ['Nothing was written.', [describeLeader(analysis)]];
  if (facts.acks.length === 0)
    return ['No write was acknowledged in the whole run.', [describeCancelled(analysis.cancelled)]];
  return ['', listDetails(analysis, verdict, checks)];
}

/** All that the headline has no room for: what else the load and the clients suffered, then leader and rejoin. */
function listDetails(analysis: Analysis, verdict: Verdict, checks: readonly Check[]): Detail[] {
  const { facts } = analysis;
  const held = longest(analysis.heldShutdowns);
  const stalled = analysis.hungPools.find(({ pool, stall }) => pool === 'writer' && stall);
  const { text: unanswered } = analysis.unanswered ?? {};
  // The reason of that check has it.
  const hung =
    unanswered && findCheck(checks, 'never-answered')?.verdict === 'fail' ? { usual: unanswered } : unanswered;
  const allowedLoss = verdict === 'pass' ? describeAllowedLoss(analysis) : '';
  // Without a loss it warns of other failures, as "Not tested" does.
  const isUntested =
    analysis.ledger.lost.length === 0 && analysis.scenario.filesSay?.untested?.some(({ risk }) => risk);
  const isBadlyStale = (analysis.staleReads.worstMs ?? 0) >= BADLY_STALE_MS;
  const staleReads = isBadlyStale ? `${describeStaleReads(analysis.staleReads)}.` : '';
  const happened = [
    verdict === 'pass' ? { usual: describeLongerHold(analysis) } : describeLongerHold(analysis),
    describeBriefHeal(analysis),
    { usual: sentence(describeLoss(analysis)) },
    isUntested ? { usual: allowedLoss } : allowedLoss,
    { usual: describeWorstService(analysis.clients) },
    ...listServiceNotes(analysis.clients),
    // Any other heading has it.
    verdict === 'fail' ? describeHarmlessCut(analysis.harmlessCut) : '',
    stalled?.text,
    held && describeHeldShutdown(held),
    hasData(analysis.scenario.stack) ? { usual: describeSlowWork(analysis) } : describeSlowWork(analysis),
    describeAwaitedRewind(analysis),
    { usual: describeClients(analysis.clients) },
    ...analysis.hungPools.map((pool) => pool !== stalled && pool.text),
    !held && hung,
    { usual: describeReadOutage(analysis) },
    describeOtherRoutes(analysis),
    // The row of that check has it.
    findCheck(checks, 'stale-reads')?.verdict === 'fail' ? { usual: staleReads } : staleReads,
    describeClientLosses(analysis),
    { usual: describeUncheckedData(analysis.clients) },
    describeCancelled(analysis.cancelled),
    describeOwnProxy(facts, analysis.leadership.causedBy, analysis.ledger.lost),
    verdict === 'pass' && describeEarlyMisroutes(analysis),
    describeDamage(analysis),
    describeSites(analysis),
    describeUnprotectedCommits(facts),
    ...analysis.consumers.map(describeConsumer),
    describeArchive(analysis),
    describeResets(facts),
    describeUnit(analysis),
    { usual: describeLeader(analysis) },
    // The reason of that check has them.
    ...describeOthersStuck(analysis).map((usual) =>
      tellingCheck('fail', checks)?.name === 'convergence' ? { usual } : usual,
    ),
    { usual: describeSplitBrain(analysis, checks) },
    // Beside the cause of an outage, a bug of the proxy would read as a second one.
    held && hung,
    describeLoweredLoad(analysis),
  ];
  return happened.flatMap((one) => one || []);
}

function listFailedRegardless(checks: readonly Check[]): string {
  const failed = checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);
  return failed.length === 0 ? '' : `${plural(failed.length, 'check')} failed regardless: ${formatList(failed)}.`;
}

function describeLoweredLoad({ facts: { start, loweredLoad }, scenario }: Analysis): string {
  if (!start || !loweredLoad) return '';
  const rates = `from ${start.load.writesPerSecond} to ${loweredLoad.writesPerSecond} writes/s`;
  return `${scenario.stack.background ? 'The test writes were' : 'The load was'} lowered ${rates} to suit this machine.`;
}

function describeReadOutage(analysis: Analysis): string {
  const { facts, readOutage } = analysis;
  if (hadNoReaders(facts) || facts.reads.length === 0) return '';
  if (readOutage.succeeded === 0) return 'No read succeeded.';
  const failures = facts.reads.filter(({ outcome }) => outcome !== 'ok');
  const felt = readOutage.all.filter(
    ({ fromMs, toMs }) =>
      failures.some(({ t }) => t >= fromMs && t <= toMs) || (toMs - fromMs >= SHORT_PAUSE_MS && !readOutage.mayBeOurs),
  );
  const end = readOutage.main && findOutageEnd({ ...readOutage.main, parts: [readOutage.main] }, facts, analysis);
  return felt.length === 0 ? '' : `Reads were down for ${formatOutages(outageTotals(felt), end?.kind)}.`;
}

/** A known hazard excuses a route from the checks, but its clients were down all the same. */
function describeOtherRoutes({ routes }: Analysis): string {
  const down = routes.filter(({ isOfLoad, outage }) => !isOfLoad && outage.neverEnded).map(({ record }) => record.name);
  return down.length === 0 ? '' : `Writes never came back on ${formatList(down)}.`;
}

function describeConsumer({ difference, unfinished, stuck }: Analysis['consumers'][number]): string {
  const missed = difference?.missed.count ?? 0;
  if (missed === 0 || unfinished) return '';
  return `The subscriber ${stuck === null ? '' : 'is stuck and '}misses ${plural(missed, 'row')}.`;
}

function describeLoss(analysis: Analysis): string {
  const { clients, facts, ledger, leadership } = analysis;
  if (ledger.isWiped) return 'every acknowledged write was lost';
  if (!ledger.truth) {
    if (endedUnread(facts)) return 'the run ended before it could tell whether writes were lost';
    const why = leadership.after === null ? 'no leader was seen' : `${leadership.after} could not be read`;
    return `whether writes were lost is unknown: ${why} at the end`;
  }
  const lost = clients.reduce((sum, client) => sum + (client.lost ?? 0), ledger.counts.lost);
  if (lost > 0) return `${plural(lost, 'acknowledged write was', 'acknowledged writes were')} lost`;
  if (describeUncheckedData(clients) !== '') return "none of the harness's own writes was lost";
  const erased = countErasedWrites(analysis);
  return `no client lost an acknowledged write${erased ? `, but ${describeErased(erased)}` : ''}`;
}

function describeClientLosses({ clients }: Analysis): string {
  const losses = clients.flatMap(({ name, lost }) => (lost ? `${lost} came from ${name}` : []));
  return losses.length === 0 ? '' : `Of the lost writes, ${formatList(losses)}.`;
}

function describeLeader(analysis: Analysis): string {
  const { leadership, rejoin, injections, facts } = analysis;
  const unpromoted = describeUnpromoted(analysis);
  if (unpromoted !== null) return `${unpromoted}.`;
  const failovers = listTakeovers(analysis);
  const { before, after, change, taken, timelineBefore, timelineAfter } = leadership;
  if (after === null) {
    if (!sawLeaderKey(analysis)) return 'Which node is the leader at the end is unknown.';
    const last = lastLeader(failovers, before);
    return facts.aborted ? `The run ended before a node took over from ${last}.` : `No node took over from ${last}.`;
  }
  const back = facts.aborted && rejoin.ms === null ? '' : describeRejoin(rejoin);
  if (before === null) return `${after} is the leader at the end${back === '' ? '.' : `; ${back}`}`;
  if (failovers.length > 1) return `${describeSuccession(failovers, after)}${back === '' ? '.' : `; ${back}`}`;
  if (after !== before) return `${after} took over${back === '' ? '.' : `; ${back}`}`;
  if (change) return `${change.holder ?? 'Another node'} was the leader for a while, and ${after} is the leader again.`;
  if (taken) return `${after} lost the leader key and took it again.`;
  if (!sawLeaderKey(analysis))
    return `Whether ${after} was the leader all the time is unknown${back === '' ? '.' : `; ${back}`}`;
  const wasPromoted = timelineBefore !== null && (timelineAfter ?? 0) > timelineBefore;
  const unchanged = injections.length === 0 ? 'was the leader all the time' : 'stayed the leader';
  const stayed = `${after} ${wasPromoted ? 'was promoted again' : unchanged}`;
  return back === '' ? `${stayed}.` : `${stayed}; ${back}`;
}

/** With more failovers than this, the details give only their number. */
const MOST_NAMED = 4;

function describeSuccession(failovers: Analysis['failovers'], after: string): string {
  if (failovers.length > MOST_NAMED) return `There were ${failovers.length} failovers, and ${after} is the leader`;
  const leaders = failovers.map(({ leadership }) => leadership.after ?? 'no node');
  return `${leaders[0] ?? after} took over, then ${leaders.slice(1).join(', then ')}`;
}

const MEANS = {
  rewind: 'by pg_rewind',
  basebackup: 'by a base backup',
  restart: 'by itself',
  unknown: 'by unknown means',
} as const;

function describeRejoin(rejoin: Analysis['rejoin']): string {
  const { node, means, ms, shutdownMs = 0, healedMs, leads, obstacle } = rejoin;
  if (node === null || leads) return '';
  if (ms !== null && means === 'none') return `${node} kept its stream and caught up in ${formatDuration(ms)}.`;
  if (ms !== null && means !== 'none') {
    const shutdown = shutdownMs > ms / 2 ? `, ${formatDuration(shutdownMs)} of it for the shutdown of PostgreSQL` : '';
    const how = rejoin.hadDiverged
      ? 'had diverged, and came back by pg_rewind or a base backup'
      : `came back ${MEANS[means]}`;
    const archive = rejoin.followsArchive ? ' It follows by the archive.' : '';
    const quiet = rejoin.lacksInfoLines ? ` The means are unknown because ${NEEDS_INFO}.` : '';
    return `${node} ${how} in ${formatDuration(ms)}${shutdown}.${archive}${quiet}`;
  }
  if (means === 'unknown') return `whether ${node} came back is unknown.`;
  return healedMs === null ? '' : `${node} did not come back${describeObstacle(obstacle)}.`;
}

/** The members that stay out beside the one whose rejoin is measured. */
function describeOthersStuck({ facts, rejoin, leadership }: Analysis): string[] {
  return facts.patroniNodes.flatMap((node) => {
    const last = facts.probesByNode.get(node)?.at(-1);
    const isOut = node !== rejoin.node && node !== leadership.after && last && last.walReceiver !== 'streaming';
    const obstacle = isOut ? lastingObstacleOf(facts, node) : null;
    return obstacle ? [`${node} is stuck${describeObstacle(obstacle)}.`] : [];
  });
}

function describeSplitBrain(analysis: Analysis, checks: readonly Check[]): string {
  const { splitBrain, facts } = analysis;
  const { stale, periods, nodes, witness } = splitBrain.all;
  const promoted = findPromotedWithoutKey(analysis);
  if (promoted !== null)
    return `Split-brain: ${promoted} took writes${describePeriods(periods)} without the leader key.`;
  if (witness) {
    const length = describePeriods(periods);
    const rightful = periods.length > 1 ? 'another leader' : (acknowledgedBy(witness) ?? 'the new leader');
    const beside = length === '' ? 'after' : 'beside';
    return (
      `Split-brain: ${formatList(nodes) || 'a node'} acknowledged ${plural(stale.length, 'stale write')}` +
      `${length} ${beside} ${rightful}.`
    );
  }
  if (facts.directWrites.length === 0) return '';
  const isShown = checks.some(({ name, verdict }) => name === 'stale-writes' && verdict !== 'inconclusive');
  return isShown ? 'No two nodes took writes.' : 'Whether two nodes took writes is unknown.';
}
