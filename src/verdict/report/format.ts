import { programTitle } from '../../cluster/components/process-models.js';
import { formatDuration, plural, type DurationRange } from '../../core/units.js';
import { formatOutages } from '../measure/outage/outage-totals.js';
import type { RunResult } from '../explain/run-result.js';
import { formatFates } from '../measure/writes/cancelled-commits.js';
import type { CheckName } from '../checks/index.js';
import type { UserOptions } from '../../scenario/file/user-options.js';
import type { PhaseName } from '../model/phases.js';
import type { CancelledCounts, MilestoneName, PhaseTiming } from '../measure/results.js';
import type { CheckVerdict, Verdict } from '../checks/result.js';
import { findReadEnd, findRouteEnd } from '../explain/outage-end.js';

export { roughly } from '../../core/units.js';

/** Formats that all reports share, so that they show the same value in the same way. */

export const VERDICT_LABELS: Readonly<Record<Verdict, string>> = {
  pass: 'PASS',
  fail: 'FAIL',
  inconclusive: 'INCONCLUSIVE',
  skipped: 'SKIPPED',
  error: 'ERROR',
};

export const CHECK_MARK: Readonly<Record<CheckVerdict, string>> = { pass: '✓', fail: '✗', inconclusive: '?' };

/** A measurement that nothing has limited gets a dot. */
export function formatMark(verdict: CheckVerdict | undefined): string {
  return verdict ? CHECK_MARK[verdict] : '·';
}

export const MILESTONE_LABELS: Readonly<Record<MilestoneName, string>> = {
  T0: 'fault in force',
  T1: 'last write acknowledged before the outage',
  T2: 'first failed write',
  T3: 'leader key gone',
  T4: 'leader key taken',
  T5: 'promotion begins',
  T6: 'new leader out of recovery',
  T7: 'route ready: it leads to the new leader',
  T8: 'first write acknowledged after the outage',
  T9: 'the node that was away streams again',
};

/** The one name of each phase, in runs and in campaigns. Each can follow "the". */
export const PHASE_NAMES: Readonly<Record<PhaseName, string>> = {
  detection: 'wait for the leader key',
  election: 'election',
  promotion: 'promotion',
  routing: 'wait for the proxy or VIP',
  client: "clients' reconnection",
  rejoin: 'rejoin',
};

export const PHASE_LABELS: Readonly<Record<PhaseName, string>> = {
  detection: 'fault → leader key gone',
  election: 'key gone → key taken',
  promotion: 'key taken → out of recovery',
  routing: 'out of recovery → route ready',
  client: 'route ready → first write',
  rejoin: 'heal → streaming again',
};

const REJOIN_LABELS: Readonly<Record<RunResult['rejoin']['means'], string>> = {
  rewind: 'pg_rewind',
  basebackup: 'base backup',
  restart: 'restart, no rewind',
  none: 'nothing',
  unknown: 'unknown means',
};

const UNKNOWN = '–';

/** A duration; a dash if it was not measured. */
export function duration(ms: number | null | undefined): string {
  if (typeof ms !== 'number' || !Number.isFinite(ms)) return UNKNOWN;
  return ms === 0 ? '0 s' : formatDuration(ms);
}

/** "1.3 ms", with its tenths: for times of a few milliseconds. A dash for an unknown one. */
export function tenths(ms: number | null | undefined): string {
  if (ms === null || ms === undefined) return '–';
  return `${ms < 0 ? '−' : ''}${Math.abs(ms).toFixed(1)} ms`;
}

/** A count with grouped digits: "12,345"; a dash if it is unknown. */
export function count(value: number | null | undefined): string {
  if (typeof value !== 'number' || !Number.isFinite(value)) return UNKNOWN;
  return String(value).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** The verdict of the check with this name; null if the scenario does not have it. */
export function checkVerdict(result: RunResult, name: CheckName): CheckVerdict | null {
  return result.checks.find((check) => check.name === name)?.verdict ?? null;
}

/** Whether the absence of stale writes proves nothing. */
export function sawTooLittle(result: RunResult): boolean {
  return result.writes.acknowledged === 0 || checkVerdict(result, 'stale-writes') === 'inconclusive';
}

/** Whether two nodes took writes at the same time, and for how long. */
export function describeDual({ dualWritableMs: ms }: RunResult['splitBrain']): string {
  return ms > 0 ? `two nodes writable for ${duration(ms)}` : 'one after another';
}

/** Whether the data could not be read at the end. The counts of the ledger are 0 then, and say nothing. */
export function isLedgerOpen(result: RunResult): boolean {
  return result.writes.lost === 0 && isLedgerUnread(result);
}

/** A limit on lost writes can also be undecided although every row was read, as under too light a load. */
export function isLedgerUnread({ checks }: RunResult): boolean {
  const check = checks.find(({ name }) => name === 'lost-writes');
  return check?.verdict === 'inconclusive' && check.found?.verdict !== 'pass';
}

/** "3 commits that did not wait for the standby: 1 lost, 2 kept". */
export function formatCancelled(counts: CancelledCounts): string {
  return `${plural(counts.count, 'commit')} that did not wait for the standby: ${formatFates(counts)}`;
}

/** Whether the member that was hit leads at the end, so that it has nothing to rejoin. */
export function leadsAgain({ rejoin, leader }: RunResult): boolean {
  return rejoin.node !== null && rejoin.ms === null && rejoin.node === leader.after;
}

/** What is known of a member that was not seen to come back. The mark of its check says whether that is a failure. */
export function describeAbsence({ rejoin }: RunResult): string {
  return rejoin.means === 'unknown' ? 'unknown' : 'not back';
}

/** Whether the node that led before leads at the end on a later timeline, so it was a replica in between. */
export function wasPromotedAgain({ leader }: RunResult): boolean {
  const { before, after, timelineBefore, timelineAfter } = leader;
  return before === after && timelineBefore !== null && timelineAfter !== null && timelineBefore !== timelineAfter;
}

/** Whether the scenario plants a bug, and has failed as it should. */
export function isFoundBug({ tags, verdict }: RunResult): boolean {
  return tags.includes('planted') && verdict === 'fail';
}

/** What brought the member back: "pg_rewind". */
export function describeMeans({ means, hadDiverged }: RunResult['rejoin']): string {
  return hadDiverged ? 'pg_rewind or base backup' : REJOIN_LABELS[means];
}

/** A run that was cut short shows only the checks whose failure is proven. */
export function omitUnproven(result: RunResult): RunResult {
  return { ...result, hazard: null, checks: result.checks.filter(({ verdict }) => verdict === 'fail') };
}

/** Up to this many failovers, every leader is named. */
const MOST_LEADERS = 6;

/** "patroni1 → patroni2", with the leaders in between if there were several failovers. */
export function formatLeaders({ leader, failovers }: RunResult): string {
  const { before, after } = leader;
  if (failovers.length > 1 && failovers.length <= MOST_LEADERS) {
    const led = failovers.map(({ leaderAfter }) => leaderAfter ?? 'none');
    return [before ?? UNKNOWN, ...led].join(' → ');
  }
  return before === after ? (after ?? UNKNOWN) : `${before ?? UNKNOWN} → ${after ?? UNKNOWN}`;
}

/** "1 → 2", or "1" if the timeline did not change. */
export function formatTimelines({ leader }: RunResult): string {
  const { timelineBefore: before, timelineAfter: after } = leader;
  return before === after ? String(after ?? UNKNOWN) : `${before ?? UNKNOWN} → ${after ?? UNKNOWN}`;
}

/** A predicted range: "18.0 – 20.5 s", "≥ 1.00 s", or a dash where no rule bounds it. */
export function range(minMs: number | null | undefined, maxMs: number | null | undefined): string {
  const min = finite(minMs);
  const max = finite(maxMs);
  if (min === null) return max === null ? UNKNOWN : `≤ ${formatDuration(max)}`;
  if (max === null) return `≥ ${formatDuration(min)}`;
  if (max === 0) return '0';
  const [low, high] = [formatDuration(min), formatDuration(max)];
  return `${min === 0 ? '0' : withoutSharedUnit(low, high)} – ${high}`;
}

/** "18.0" of "18.0 s" before "20.5 s"; "2 min 05 s" has two units, and keeps them. */
function withoutSharedUnit(low: string, high: string): string {
  const [value = low, unit, ...more] = low.split(' ');
  const [, highUnit, ...highMore] = high.split(' ');
  return unit === highUnit && more.length === 0 && highMore.length === 0 ? value : low;
}

function finite(value: number | null | undefined): number | null {
  return typeof value === 'number' && Number.isFinite(value) ? value : null;
}

/** The bounds of a phase's duration, given its uncertainty. */
export function phaseBounds({ measuredMs, uncertaintyMs }: PhaseTiming): DurationRange {
  return { minMs: measuredMs - uncertaintyMs, maxMs: measuredMs + uncertaintyMs };
}

/** One outage: "none", "20.7 s" or "not measured". */
export function formatOutage(ms: number | null): string {
  if (ms === null) return 'not measured';
  return ms === 0 ? 'none' : duration(ms);
}

/** The read outage. Its length is null also where it never ended. */
export function formatReadOutage(result: RunResult): string {
  const { readOutageMs, readOutage } = result.timings;
  if (readOutageMs && findReadEnd(result)) return `at least ${formatOutage(readOutageMs)}`;
  return readOutageMs === null && readOutage
    ? `> ${duration(readOutage.toMs - readOutage.fromMs)}`
    : formatOutage(readOutageMs);
}

/** The write outages in one phrase: "none", "20.7 s; 2 outages, 23.1 s in all". `detail` describes the longest one. */
export function formatWriteOutages(result: RunResult, detail = ''): string {
  const { timings, interrupted } = result;
  if (interrupted) return 'unknown';
  const totals = timings.writeOutages;
  return totals ? formatOutages(totals, findRouteEnd(result), detail) : formatOutage(null);
}

/** What follows the verdict where a run has one line: "writes down 20.7 s". */
export function summarizeWrites(result: RunResult): string {
  return result.interrupted ? 'interrupted' : `writes down ${formatWriteOutages(result)}`;
}

/** Where the settings came from: "profile fast", or the user's compose project. */
export function formatProfile({
  profile,
  projectOptions,
  stackFile,
  userOptions,
}: {
  profile: string;
  stackFile?: string | undefined;
  userOptions?: UserOptions | undefined;
  projectOptions?: string | undefined;
}): string {
  const settings = userOptions?.set ? ` with ${userOptions.set.join(', ')}` : '';
  if (projectOptions === undefined) return `${stackFile ?? `profile ${profile}`}${settings}`;
  if (projectOptions.startsWith('--kube')) return 'your pods';
  return projectOptions.startsWith('--ssh') ? 'your hosts' : 'your compose project';
}

/** "Patroni 4.0.4 · PostgreSQL 17.2 · …", with the versions that are known. */
export function formatVersions(versions: RunResult['versions']): string {
  const known = Object.entries(versions).filter(([, version]) => version !== '' && version !== 'none');
  if (known.length === 0) return 'versions unknown';
  return known.map(([program, version]) => `${programTitle(program)} ${version}`).join(' · ');
}

/** Label of a power of ten on a latency axis: "0.1 ms", "10 ms", "1 s". */
export function formatPowerOfTen(ms: number): string {
  const [value, unit] = ms >= 1000 ? [ms / 1000, 's'] : [ms, 'ms'];
  return `${Number(value.toPrecision(2))} ${unit}`;
}

/** The machine's spare capacity as its check measured it; empty without a measurement. */
export function describeMachine({ checks }: RunResult): string {
  return checks.find(({ name }) => name === 'machine')?.measured ?? '';
}

/** "2027-01-02 05:34 UTC". */
export function formatDate(isoTime: string): string {
  return `${isoTime.slice(0, 16).replace('T', ' ')} UTC`;
}
