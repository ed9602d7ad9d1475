import { endedNodeIn } from '../core/errors.js';
import { formatDuration } from '../core/units.js';
import { routerModelOf } from '../components/router-models.js';
import type { EffectiveConfig } from '../history/events.js';
import type { Analysis } from './analysis.js';
import { lastLeader } from './failovers.js';
import { formatList, plural } from './checks/check.js';
import { totalOf } from './outage.js';
import { formatOutages, outageTotals } from './outage-totals.js';
import { isBusyFor } from './machine.js';
import { longestPhase } from './phases.js';
import type { FailureMode } from './predictions.js';
import { acknowledgedBy, describePeriods } from './split-brain.js';
import type { Check, PhaseName, PhaseTiming, Timings, Verdict } from './run-result.js';
import { hadNoReaders } from './reads.js';
import { describeStaleReads } from './stale-reads.js';
import { describeObstacle } from './stuck-node.js';
import { describeUnprotectedCommits } from './unprotected-commits.js';
import { describeRoute } from './describe-route.js';
import { describeSites } from './sites.js';
import { roleChanges } from '../history/site.js';
import { describeSlowWork } from './data.js';
import { describeArchive } from './archive.js';
import { describeResets } from './watchdog.js';
import { describeClients } from './clients.js';
import { describeDamage } from './power-loss.js';

/** A healthy replica can be a few seconds behind while it turns to a new leader. */
const BADLY_STALE_MS = 5000;

/**
 * What happened, in a few short sentences: all that clients suffered, then leader, rejoin and split-brain. If the
 * machine may explain an inconclusive run, that comes first.
 */
export function headlineOf(analysis: Analysis, verdict: Verdict, checks: readonly Check[]): string {
  const { facts } = analysis;
  if (facts.aborted?.reason === 'inconclusive')
    return facts.firstFaultMs === null
      ? 'This machine does not carry the load of the scenario: no fault was injected.'
      : 'This machine could not keep up: the run was broken off during its faults.';
  const machine = machineSentence(analysis, verdict, checks);
  // A session that only reads can still tell which node took over.
  if (facts.writes.length === 0 && analysis.leadership.change) {
    return `${machine}Nothing was written. ${describeLeader(analysis)}`;
  }
  if (facts.acks.length === 0) return `${machine}No write was acknowledged in the whole run.`;
  const happened = [
    describeOutage(analysis, machine !== ''),
    describeSlowWork(analysis),
    describeClients(analysis.clients),
    analysis.unanswered?.text,
    describeReadOutage(analysis),
    describeOtherRoutes(analysis),
    (analysis.staleReads.worstMs ?? 0) >= BADLY_STALE_MS ? `${describeStaleReads(analysis.staleReads)}.` : '',
    describeLoss(analysis),
    describeDamage(analysis),
    describeSites(analysis),
    describeUnprotectedCommits(facts),
    ...analysis.consumers.map(describeConsumer),
    describeArchive(analysis),
    describeResets(facts),
    describeLeader(analysis),
    describeSplitBrain(analysis),
  ];
  return machine + happened.filter(Boolean).join(' ');
}

/** Empty where the machine kept up, where the run passed, and where the failure is proof under any load. */
function machineSentence({ machine, facts }: Analysis, verdict: Verdict, checks: readonly Check[]): string {
  const explained = checks.some(({ explainedByMachine }) => explainedByMachine);
  const isBroken = endedNodeIn(facts.aborted?.message ?? '') !== null;
  const blamed = verdict === 'error' ? machine.spells.length > 0 && !isBroken : verdict === 'inconclusive' && explained;
  return blamed ? 'The machine could not keep up, so this run says nothing certain of the cluster. ' : '';
}

/** Without a failed write, a shorter pause is hardly an outage. */
const SHORT_PAUSE_MS = 1000;

/** `isMachineNamed`: the sentence before it tells of the machine. */
function describeOutage({ outage, machine }: Analysis, isMachineNamed: boolean): string {
  const { all, failures } = outage;
  if (all.length === 0)
    return failures.count === 0
      ? 'Writes were never down.'
      : `Writes were never down, yet ${plural(failures.count, 'write')} failed.`;
  const totals = outageTotals(all);
  if (failures.count === 0 && totals.longestMs < SHORT_PAUSE_MS) {
    const longest = formatDuration(totals.longestMs);
    return `No write failed. The longest pause between two acknowledged writes was ${longest}.`;
  }
  const whileBusy = all.filter((one) => isBusyFor(machine, one));
  const mostlyBusy = !isMachineNamed && 2 * totalOf(whileBusy) >= totalOf(all);
  return `Writes were down for ${formatOutages(totals)}${mostlyBusy ? ', on a busy machine' : ''}.`;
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
  if (!ledger.truth) {
    const why = leadership.after === null ? 'no node led' : `${leadership.after} could not be read`;
    return `Whether writes were lost is unknown: ${why} at the end.`;
  }
  const lost = clients.reduce((sum, client) => sum + (client.lost ?? 0), ledger.counts.lost);
  // Direct writes of the probes are not in the ledger; stale ones are lost with the old leader's timeline.
  if (lost === 0 && splitBrain.all.stale.length > 0)
    return `No write acknowledged ${describeRoute(facts.config)} was lost.`;
  if (lost === 0) return 'No acknowledged write was lost.';
  const ofClients = lost - ledger.counts.lost;
  return `${plural(lost, 'acknowledged write was', 'acknowledged writes were')} lost${ofClients === 0 ? '' : `, ${ofClients} of them by clients`}.`;
}

function describeLeader({ leadership, rejoin, injections, failovers }: Analysis): string {
  const { before, after, change, taken } = leadership;
  if (after === null) return `No node took over from ${lastLeader(failovers, before)}.`;
  const back = describeRejoin(rejoin);
  if (failovers.length > 1) return `${describeSuccession(failovers, after)}${back === '' ? '.' : `; ${back}`}`;
  if (after !== before) return `${after} took over${back === '' ? '.' : `; ${back}`}`;
  if (change) return `${change.holder ?? 'Another node'} led for a while, and ${after} leads again.`;
  if (taken) return `${after} lost the leader key and took it again.`;
  const stayed = injections.length === 0 ? `${after} led all the time` : `${after} stayed the leader`;
  return back === '' ? `${stayed}.` : `${stayed}; ${back}`;
}

/** With more failovers than this, the headline gives only their number. */
const MOST_NAMED = 4;

function describeSuccession(failovers: Analysis['failovers'], after: string): string {
  if (failovers.length > MOST_NAMED) return `There were ${failovers.length} failovers, and ${after} leads`;
  const leaders = failovers.map(({ leadership }) => leadership.after ?? 'no node');
  return `${leaders[0] ?? after} took over, then ${leaders.slice(1).join(', then ')}`;
}

const MEANS = { rewind: 'by pg_rewind', basebackup: 'by a base backup', restart: 'by itself' } as const;

function describeRejoin({ node, means, ms, shutdownMs = 0, healedMs, leads, obstacle }: Analysis['rejoin']): string {
  if (node === null || leads) return '';
  if (ms !== null && means === 'none') return `${node} kept its stream and caught up in ${formatDuration(ms)}.`;
  if (ms !== null && means !== 'none') {
    const shutdown = shutdownMs > ms / 2 ? `, ${formatDuration(shutdownMs)} of it for the shutdown of PostgreSQL` : '';
    return `${node} came back ${MEANS[means]} in ${formatDuration(ms)}${shutdown}.`;
  }
  return healedMs === null ? '' : `${node} did not come back${describeObstacle(obstacle)}.`;
}

function describeSplitBrain({ splitBrain, facts }: Analysis): string {
  const { stale, periods, nodes, witness } = splitBrain.all;
  if (witness) {
    const length = describePeriods(periods);
    const rightful = periods.length > 1 ? 'another leader' : (acknowledgedBy(witness) ?? 'the new leader');
    const beside = length === '' ? 'after' : 'beside';
    return (
      `Split-brain: ${formatList(nodes) || 'a node'} acknowledged ${plural(stale.length, 'stale write')}` +
      `${length} ${beside} ${rightful}.`
    );
  }
  return facts.directWrites.length === 0 ? '' : 'No two nodes took writes.';
}

/** A failover, and the facts of its run. */
type Explained = Pick<Analysis, 'facts' | 'predictions' | 'phases' | 'milestones'>;

/** The phase that took most of the time from the fault to the first write, and the setting that governs it. */
export function dominantPhase(analysis: Explained): Timings['dominant'] {
  const { phases, milestones } = analysis;
  const longest = longestPhase(phases);
  const { T0, T3, T8 } = milestones;
  // The key of a leader that went on may go after writes are back: nothing waited for it.
  if (!longest || !T0 || !T8 || (T3 && T3.atMs > T8.atMs)) return null;
  const share =
    `${formatDuration(longest.ms)} of the ${formatDuration(T8.atMs - T0.atMs)} ` + 'from the fault to the first write';
  const sentence = `${share} ${describeCause(analysis, longest.phase)}${describeWritesAfterFault(milestones)}`;
  return { phase: longest.phase, sentence };
}

function describeCause({ facts, predictions, phases, milestones }: Explained, phase: PhaseName): string {
  const isOfSite = roleChanges(facts.sites).some(({ t }) => t === milestones.T4?.atMs);
  if (isOfSite && (phase === 'detection' || phase === 'election'))
    return 'went by until the standby cluster was promoted, which Patroni never does by itself.';
  const bound = phase === 'rejoin' ? undefined : predictions?.phases[phase];
  const measured = phases[phase];
  const isLonger = bound !== undefined && measured !== undefined && asLongAs(measured) > bound.maxMs;
  const rule = isLonger ? `the settings explain ${formatDuration(bound.maxMs)} of that` : (bound?.rule ?? '');
  switch (phase) {
    case 'detection':
      return `waited for the leader key to go${describeTtl(facts.config?.patroni, predictions?.mode)}`;
    case 'election':
      return withRule('went by until a replica took the leader key', rule);
    case 'promotion':
      return withRule('went by until PostgreSQL had left recovery', rule);
    case 'routing':
      return withRule(`went by until ${routerModelOf(facts.config).title} saw the new leader`, rule);
    default:
      return withRule("went by until a client's write was acknowledged", rule);
  }
}

/** The shortest that a phase can have been. */
function asLongAs({ measuredMs, uncertaintyMs }: PhaseTiming): number {
  return measuredMs - uncertaintyMs;
}

/** A last write up to this long after the fault is not worth a mention. */
const WRITTEN_ON_MS = 100;

/**
 * Explains why the phases add up to more than the outage: they count from the fault, and a leader that is shut down
 * takes writes for a while.
 */
function describeWritesAfterFault({ T0, T1 }: Analysis['milestones']): string {
  const ms = T0 && T1 ? T1.atMs - T0.atMs : 0;
  if (ms < WRITTEN_ON_MS) return '';
  return ` Writes went on for the first ${formatDuration(ms)}, which are no outage.`;
}

/** Patroni raises a smaller ttl to this (docs/dynamic_configuration.rst). */
const LEAST_TTL_MS = 20_000;
const DEFAULT_TTL_MS = 30_000;

function describeTtl(patroni: EffectiveConfig['patroni'] | undefined, mode: FailureMode | undefined): string {
  if (patroni === undefined || mode === undefined) return '.';
  if (mode === 'graceful' || mode === 'switchover')
    return `: the time of PostgreSQL's orderly shutdown, whatever the ttl.`;
  if (mode.startsWith('crash'))
    return `: the time until Patroni looked at PostgreSQL, every loop_wait, whatever the ttl.`;
  const { ttlMs, loopWaitMs, retryTimeoutMs } = patroni;
  const now = `: ttl ${ttlMs / 1000} s.`;
  if (ttlMs < DEFAULT_TTL_MS) return `${now} With ttl 30 s expect about ${(DEFAULT_TTL_MS - ttlMs) / 1000} s more.`;
  // With a shorter one Patroni would change loop_wait and retry_timeout.
  const leastMs = Math.max(LEAST_TTL_MS, loopWaitMs + 2 * retryTimeoutMs);
  if (ttlMs <= leastMs) return `${now} It cannot be shorter with this loop_wait and retry_timeout.`;
  const less = `expect about ${(ttlMs - leastMs) / 1000} s less`;
  return `${now} With ttl ${leastMs / 1000} s, the least for this loop_wait and retry_timeout, ${less}.`;
}

function withRule(text: string, rule: string): string {
  return rule === '' ? `${text}.` : `${text}: ${rule}.`;
}
