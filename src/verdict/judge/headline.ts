import { wasTimedWhileBusy } from './harness/busy-timings.js';
import { Comparison } from '../../core/comparison.js';
import { findCheck, hasTag } from './checks/index.js';
import { tellingCheck } from './verdict.js';
import { formatBound, formatDuration } from '../../core/units.js';
import type { Analysis } from './analysis.js';
import { endedUnread, neverBegan } from './events/facts.js';
import { sawLeaderKey } from './failover/leader.js';
import { findPromotedWithoutKey } from './failover/promotion.js';
import { describeAllowedLoss, expectedOf as expectedLoss } from './checks/lost-writes.js';
import { lastLeader } from './failover/failovers.js';
import { describeUnpromoted, listTakeovers } from './failover/succession.js';
import { formatList, plural, sentence } from './checks/check.js';
import { longest, SHORT_PAUSE_MS } from './outage/outage.js';
import { formatOutages, outageTotals } from './outage/outage-totals.js';
import { describeAwaitedRewind } from './outage/standby-rewind.js';
import { acknowledgedBy, describePeriods } from './writes/split-brain.js';
import type { Check, RunResult, Verdict } from './run-result.js';
import { hadNoReaders } from './reads/reads.js';
import { describeStaleReads } from './reads/stale-reads.js';
import { NEEDS_INFO } from './rejoin/rejoin-means.js';
import { describeObstacle, lastingObstacleOf } from './rejoin/stuck-node.js';
import { describeUnprotectedCommits } from './writes/unprotected-commits.js';
import { describeRoute } from './routes/describe-route.js';
import { describeSites } from './failover/sites.js';
import { describeSlowWork } from './rejoin/data.js';
import { describeArchive } from './writes/archive.js';
import { describeResets } from './cluster/watchdog.js';
import { describeUnit } from './cluster/supervisor.js';
import {
  describeClient,
  describeClients,
  describeUncheckedData,
  describeWorstService,
  listServiceNotes,
} from './routes/clients.js';
import { describeDamage } from './writes/power-loss.js';
import { describeOwnProxy } from './routes/own-proxy.js';
import { describeEarlyMisroutes } from './routes/proxy-start.js';
import { describeHeldShutdown } from './failover/held-shutdown.js';
import { describeHarmlessCut } from './failover/harmless-cut.js';
import { describeHoldups } from './failover/holdups.js';
import { describeCancelled } from './writes/cancelled-commits.js';
import { findEndlessOutage } from './outage/endless.js';
import { findWorstCase } from './outage/summaries.js';

/** A healthy replica can be a few seconds behind while it turns to a new leader. */
const BADLY_STALE_MS = 5000;

/** A failed check is named with its values only if they leave the headline short. */
const LONGEST_VALUES = 80;
/** The checks that have a clause of their own in the headline. A failed test has its own heading. */
const HEADLINE_CHECKS = ['write-outage', 'lost-writes', 'assertions'];

type Summary = Pick<RunResult, 'headline' | 'details' | 'notes'>;

/** A sentence of the details. A `usual` one says what a result's measurements show anyway. */
type Detail = string | { usual: string };

/** The result in one sentence, and what else happened in a few more. */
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
  if (neverBegan(facts))
    return summarize(facts.aborted?.noCluster ? 'This configuration formed no cluster.' : 'The run never began.');
  const machine = machineSentence(analysis, verdict, checks);
  const [result, details] = describeResult(analysis, verdict, checks, machine !== '');
  const texts = details.map((one) => (typeof one === 'string' ? one : one.usual));
  const notes = details.filter((one) => typeof one === 'string').filter(Boolean);
  return {
    ...(machine === '' ? summarize(result, ...texts) : summarize(machine, result, ...texts)),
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

/** The sentence and the details. `isMachineNamed`: a sentence before them tells of the machine. */
function describeResult(
  analysis: Analysis,
  verdict: Verdict,
  checks: readonly Check[],
  isMachineNamed: boolean,
): [result: string, details: Detail[]] {
  const { facts, splitBrain } = analysis;
  // A session that only reads can still tell which node took over.
  if (facts.writes.length === 0 && analysis.leadership.change)
    return ['Nothing was written.', [describeLeader(analysis)]];
  if (facts.acks.length === 0)
    return ['No write was acknowledged in the whole run.', [describeCancelled(analysis.cancelled)]];
  const outages = analysis.outage.all;
  const isBusy = !isMachineNamed && outages.length > 0 && wasTimedWhileBusy(analysis.machine, outages);
  const remarks = [
    describeWorstOutage(analysis),
    describeOutageLimit(analysis, checks),
    isBusy && 'on a busy machine',
  ].filter(Boolean);
  const clauses = [
    splitBrain.all.witness && 'two nodes took writes (split-brain)',
    describeWorstClient(analysis),
    describeEndlessOutage(analysis) ??
      describeOutage(analysis) + (remarks.length === 0 ? '' : ` (${remarks.join(', ')})`),
    analysis.hungPools.some(({ pool, stall }) => pool === 'writer' && stall) && 'open sessions hung',
    describeLoss(analysis) + describeLossLimit(analysis, checks),
  ].filter((clause) => typeof clause === 'string');
  const measured = `${clauses.slice(0, -1).join(', ')}, and ${clauses.at(-1)}`;
  const result = isMachineNamed ? measured : addOpenCheck(measured, analysis, verdict, checks);
  return [sentence(result), listDetails(analysis, verdict, checks)];
}

/** Names the check that has decided against a pass, unless `measured` tells of it. */
function addOpenCheck(measured: string, analysis: Analysis, verdict: Verdict, checks: readonly Check[]): string {
  const { splitBrain, clients } = analysis;
  if (verdict !== 'fail' && verdict !== 'inconclusive') return measured;
  if (verdict === 'inconclusive') {
    const doubted = clients.find(({ service }) => service?.doubt);
    if (doubted) return `${measured}, but the service ${doubted.name} is undecided: it ${doubted.service?.doubt?.text}`;
    const undecided = tellingCheck(verdict, checks);
    if (undecided?.name === 'configuration') return `${measured}, but the run cannot vouch for your cluster`;
    return undecided ? `${measured}, but the check “${undecided.name}” is undecided` : measured;
  }
  const isServiceDown = clients.some(
    ({ service, state }) => service && (state === 'broken' || state === 'not-recovered'),
  );
  const isTold = ({ name }: Check): boolean =>
    HEADLINE_CHECKS.includes(name) ||
    (name === 'clients' && isServiceDown) ||
    (hasTag(name, 'split-brain') && Boolean(splitBrain.all.witness));
  const failed = tellingCheck(
    verdict,
    checks.filter((check) => !isTold(check)),
  );
  if (!failed) return measured;
  if (failed.name === 'configuration') {
    const isOnlyFailure = checks.every((check) => check === failed || check.verdict !== 'fail');
    return isOnlyFailure ? `${failed.measured}; in this run, ${measured}` : measured;
  }
  const limit = failed.limits?.find((one) => one.verdict === 'fail') ?? failed;
  if (checks.some((check) => check.verdict === 'fail' && isTold(check)))
    return `${measured}; the check “${limit.name}” failed too`;
  const values = ` (expected: ${limit.expected}, measured: ${limit.measured})`;
  return `the check “${limit.name}” failed${values.length <= LONGEST_VALUES ? values : ''}; ${measured}`;
}

/** The outage that is nearest to the user: that of the worst service, or else of the worst driver. */
function describeWorstClient({ clients }: Analysis): string | null {
  // A service that never noticed the outage may not use this database.
  const known = clients.filter(
    ({ state, service }) => state !== 'unknown' && !(state === 'recovered' && (service?.unnoticed || service?.doubt)),
  );
  const worst = known.find(({ service }) => service) ?? known[0];
  if (!worst) return null;
  const { state, outageMs, downtime } = worst;
  const longestMs = downtime?.ms ?? outageMs;
  const total = outageMs - longestMs < SHORT_PAUSE_MS ? '' : ` at once and for ${formatDuration(outageMs)} in all`;
  const length = outageMs === 0 ? 'was never down' : `was down for ${formatDuration(longestMs)}${total}`;
  const what = state === 'recovered' ? length : state === 'broken' ? describeClient(worst) : 'did not recover';
  return `the ${worst.service ? 'service' : 'client'} ${worst.name} ${what}`;
}

function describeEndlessOutage(analysis: Analysis): string | undefined {
  const unended = analysis.outage.neverEnded ? null : findEndlessOutage(analysis);
  if (!unended) return undefined;
  return `writes stayed down until the fault was healed after ${formatDuration(unended.healMs - unended.fromMs)} (an endless outage)`;
}

function describeWorstOutage(analysis: Analysis): string {
  const worst = findWorstCase(analysis);
  return worst ? `${formatDuration(worst.outageMs)} with the worst timing of ${worst.of}` : '';
}

function describeOutageLimit(analysis: Analysis, checks: readonly Check[]): string {
  const check = findCheck(checks, 'write-outage');
  const limitMs = findOutageLimitMs(analysis, checks);
  if (!check || check.hazard) return '';
  const relation = { pass: 'within the limit of', fail: 'over the limit of', inconclusive: 'the limit is' };
  if (limitMs !== undefined) return `${relation[check.verdict]} ${formatBound(limitMs)}`;
  if (check.verdict !== 'fail') return '';
  return analysis.scenario.expect.writeOutage === 'predicted'
    ? 'not as the settings predict'
    : `expected: ${check.expected}`;
}

function describeLossLimit(analysis: Analysis, checks: readonly Check[]): string {
  const check = findCheck(checks, 'lost-writes');
  if (check?.verdict !== 'fail') return '';
  return expectedLoss(analysis) instanceof Comparison ? ` (expected: ${check.expected})` : ' (more than allowed)';
}

/** All that the headline has no room for: what else the load and the clients suffered, then leader and rejoin. */
function listDetails(analysis: Analysis, verdict: Verdict, checks: readonly Check[]): Detail[] {
  const { facts } = analysis;
  const held = longest(analysis.heldShutdowns);
  // The reason of that check has them.
  const holdups = findCheck(checks, 'leader')?.verdict === 'fail' ? '' : describeHoldups(analysis.holdups, facts);
  const meanwhile = `Meanwhile ${holdups}.`;
  const stalled = analysis.hungPools.find(({ pool, stall }) => pool === 'writer' && stall);
  const hung = analysis.unanswered?.text;
  const happened = [
    { usual: describeWorstService(analysis.clients) },
    ...listServiceNotes(analysis.clients),
    describeHarmlessCut(analysis.harmlessCut),
    stalled?.text,
    // The cause of a missed `write-outage` has them.
    holdups !== '' && (findCheck(checks, 'write-outage')?.verdict === 'fail' ? { usual: meanwhile } : meanwhile),
    held && describeHeldShutdown(held),
    describeSlowWork(analysis),
    describeAwaitedRewind(analysis),
    { usual: describeClients(analysis.clients) },
    ...analysis.hungPools.map((pool) => pool !== stalled && pool.text),
    !held && hung,
    { usual: describeReadOutage(analysis) },
    describeOtherRoutes(analysis),
    (analysis.staleReads.worstMs ?? 0) >= BADLY_STALE_MS ? `${describeStaleReads(analysis.staleReads)}.` : '',
    describeClientLosses(analysis),
    { usual: describeUncheckedData(analysis.clients) },
    describeCancelled(analysis.cancelled),
    describeOwnProxy(facts, analysis.leadership.causedBy, analysis.ledger.lost),
    verdict === 'pass' && describeAllowedLoss(analysis),
    verdict === 'pass' && describeEarlyMisroutes(analysis),
    describeDamage(analysis),
    describeSites(analysis),
    describeUnprotectedCommits(facts),
    ...analysis.consumers.map(describeConsumer),
    describeArchive(analysis),
    describeResets(facts),
    describeUnit(analysis),
    { usual: describeLeader(analysis) },
    ...describeOthersStuck(analysis),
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

function describeLoweredLoad({ facts: { start, loweredLoad } }: Analysis): string {
  if (!start || !loweredLoad) return '';
  const rates = `from ${start.load.writesPerSecond} to ${loweredLoad.writesPerSecond} writes/s`;
  return `The load was lowered ${rates} to suit this machine.`;
}

/** Empty where the machine kept up, where the run passed, and where the failure is proof under any load. */
function machineSentence({ machine }: Analysis, verdict: Verdict, checks: readonly Check[]): string {
  const explained = checks.some(({ explainedByMachine }) => explainedByMachine);
  const blamed = verdict === 'inconclusive' && explained;
  const why =
    machine.spells.length > 0 || machine.unknownMs === 0
      ? 'The machine could not keep up'
      : "The engine's load is unknown";
  return blamed ? `${why}, so this run says nothing certain of the cluster.` : '';
}

function describeOutage({ outage: { all, failures }, clients }: Analysis): string {
  const writes = clients.length === 0 ? 'writes' : 'writes to the cluster';
  if (all.length === 0)
    return `${writes} were never down${failures.count === 0 ? '' : `, yet ${plural(failures.count, 'write')} failed`}`;
  const { count, longestMs, totalMs, downAtEnd } = outageTotals(all);
  const length = formatDuration(longestMs);
  if (failures.count === 0 && !all.some(({ isRestart }) => isRestart) && longestMs < SHORT_PAUSE_MS)
    return `${writes} paused for at most ${length} without an error`;
  if (count === 1) return `${writes} were ${downAtEnd ? 'still down after' : 'down for'} ${length}`;
  const end = downAtEnd ? ', were still down at the end' : '';
  const total = formatDuration(totalMs);
  if (total === length) return `${writes} were down for ${length} in ${count} outages${end}`;
  return `${writes} were down for ${length} in the longest of ${count} outages and for ${total} in all${end}`;
}

function describeReadOutage({ facts, readOutage }: Analysis): string {
  if (hadNoReaders(facts) || facts.reads.length === 0) return '';
  if (readOutage.succeeded === 0) return 'No read succeeded.';
  const failures = facts.reads.filter(({ outcome }) => outcome !== 'ok');
  const felt = readOutage.all.filter(
    ({ fromMs, toMs }) =>
      failures.some(({ t }) => t >= fromMs && t <= toMs) || (toMs - fromMs >= SHORT_PAUSE_MS && !readOutage.mayBeOurs),
  );
  return felt.length === 0 ? '' : `Reads were down for ${formatOutages(outageTotals(felt))}.`;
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

function describeLoss({ clients, facts, ledger, leadership, splitBrain }: Analysis): string {
  if (ledger.isWiped) return 'every acknowledged write was lost';
  if (!ledger.truth) {
    if (endedUnread(facts)) return 'the run ended before it could tell whether writes were lost';
    const why = leadership.after === null ? 'no leader was seen' : `${leadership.after} could not be read`;
    return `whether writes were lost is unknown: ${why} at the end`;
  }
  const lost = clients.reduce((sum, client) => sum + (client.lost ?? 0), ledger.counts.lost);
  if (lost > 0) return `${plural(lost, 'acknowledged write was', 'acknowledged writes were')} lost`;
  if (describeUncheckedData(clients) !== '') return "none of the harness's own writes was lost";
  // Direct writes of the probes are not in the ledger; stale ones are lost with the old leader's timeline.
  if (splitBrain.all.stale.length > 0) return `no write acknowledged ${describeRoute(facts.config)} was lost`;
  return 'no acknowledged write was lost';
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
