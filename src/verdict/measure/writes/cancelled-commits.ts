import { NumberRanges } from '../../../core/number-ranges.js';
import type { ClientWrite } from '../../../history/client.js';
import type { LogLine } from '../../../history/events.js';
import { CANCELLED_WAIT } from '../../../history/log-tag.js';
import type { Analysis } from '../analysis.js';
import { plural } from '../../../core/units.js';
import type { Facts } from '../events/facts.js';
import { lsnBytes } from '../../../core/lsn.js';
import type { CancelledCounts } from '../results.js';

/** How far apart the server's line about a commit and the answer to its client may be. */
const SAME_COMMIT_MS = 500;

interface Commit {
  node?: string | undefined;
  /** Its record was written between these times. */
  startMs: number;
  t: number;
  /** Its row, if it has one in the ledger. */
  row?: { writer: number; seq: number };
}

type Seen = Pick<Analysis, 'facts' | 'ledger'>;

/**
 * The commits of all sessions whose wait for the synchronous standby was cancelled; undefined: none. A backend that is
 * terminated in that wait warns too, but sends no answer (syncrep.c), so its commit is only indeterminate.
 */
export function cancelledCommitsOf(seen: Seen): CancelledCounts | undefined {
  const fates = commitsOf(seen.facts).map((commit) => isKept(commit, seen));
  const countOf = (fate: boolean | null): number => fates.filter((one) => one === fate).length;
  return fates.length === 0 ? undefined : { count: fates.length, lost: countOf(false), unknown: countOf(null) };
}

/** Each commit once, although both its session and the server's log may tell of it. */
function commitsOf(facts: Facts): Commit[] {
  const lines = new Set(facts.logs.filter(({ tag }) => tag === 'wait-cancelled'));
  const takeLine = ({ node, startMs, t }: Commit): LogLine | undefined => {
    const line = [...lines].findLast(
      (one) => (node ?? one.node) === one.node && one.t + one.unc >= startMs && one.t - one.unc <= t + SAME_COMMIT_MS,
    );
    if (line) lines.delete(line);
    return line;
  };
  const warned = warnedCommits(facts).map((commit) => ({ ...commit, node: takeLine(commit)?.node ?? commit.node }));
  // A client need not report the warning. Its write is the one that was answered as the server logged the line.
  const unreported = new Set(facts.clients.writes.filter(({ outcome, localOnly }) => outcome === 'ok' && !localOnly));
  const logged = [...lines].map(({ node, t, unc }): Commit => {
    const write = [...unreported].find(
      (one) => one.startMs < t - SAME_COMMIT_MS && Math.abs(one.t - t) < SAME_COMMIT_MS,
    );
    if (write) unreported.delete(write);
    return write ? ofClient(write, facts) : { node, startMs: -Infinity, t: t + unc };
  });
  return [...warned, ...logged];
}

/** The commits whose sessions saw the warning. Steps come last, since they say least about their time. */
function warnedCommits(facts: Facts): Commit[] {
  const { allWrites, directWrites, clients, steps } = facts;
  const ofSteps = steps
    .filter(({ stage, outcome = '' }) => stage === 'ended' && CANCELLED_WAIT.test(outcome))
    .map(({ action, name, node, t }) => ({
      // A program may have connected to any node.
      node: name === 'sql' ? node : undefined,
      startMs: steps.find((one) => one.action === action)?.t ?? -Infinity,
      t,
    }));
  return [
    ...allWrites.unacknowledged.filter(({ localOnly }) => localOnly).map((write) => ({ ...write, row: write })),
    ...directWrites
      .filter(({ localOnly }) => localOnly)
      .map(({ target, startMs, t }) => ({ node: target, startMs, t })),
    ...clients.writes.filter(({ localOnly }) => localOnly).map((write) => ofClient(write, facts)),
    ...ofSteps,
  ];
}

function ofClient({ client, seq, startMs, t }: ClientWrite, { clients }: Facts): Commit {
  const writer = clients.starts.find((start) => start.client === client && !start.service && !start.isFunction)?.writer;
  return { startMs, t, ...(writer !== undefined && { row: { writer, seq } }) };
}

/** Whether the final leader has the commit; null: that cannot be told. */
function isKept({ row, node = '', startMs, t }: Commit, { facts, ledger }: Seen): boolean | null {
  if (!ledger.truth) return null;
  if (row) return new NumberRanges(ledger.truth.present?.[row.writer]).has(row.seq);
  const probes = (facts.probesByNode.get(node) ?? []).filter(({ inRecovery }) => inRecovery === false);
  const timeline = probes.findLast((probe) => probe.t <= t)?.timeline;
  if (timeline === undefined) return null;
  // WAL is kept in order, so a later write of the same leader that is there proves it.
  const later = facts.allWrites.acks.find((ack) => ack.startMs > t && ack.node === node && ack.timeline === timeline);
  if (later && !ledger.lost.includes(later)) return true;
  const fork = forkOf(timeline, facts);
  if (fork === null) return null;
  const own = probes.filter((probe) => probe.timeline === timeline);
  const before = lsnBytes(own.findLast((probe) => probe.t <= startMs)?.lsn);
  const after = lsnBytes(own.find((probe) => probe.startMs > t)?.lsn);
  if (before !== null && before >= fork) return false;
  return after !== null && after <= fork ? true : null;
}

/** The position at which the final leader's history left a timeline, from Patroni's key `history`; null: unknown. */
function forkOf(timeline: number, { dcsKeys, newClustersMs, sites }: Facts): number | null {
  if (newClustersMs.length > 0 || sites.length > 0) return null;
  const history = dcsKeys.findLast(({ key }) => key === 'history')?.value ?? '';
  const position = new RegExp(`\\[${timeline}, ?(\\d+),`).exec(history)?.[1];
  return position === undefined ? null : Number(position);
}

/** The sentence of the headline; empty without such commits. */
export function describeCancelled(counts: CancelledCounts | undefined): string {
  if (!counts) return '';
  const commits = plural(counts.count, 'commit');
  return `${commits} returned as a success after a cancelled wait for the synchronous standby: ${formatFates(counts)}.`;
}

/** "1 lost, 1 of unknown fate, 2 kept". */
export function formatFates({ count, lost, unknown }: CancelledCounts): string {
  const kept = count - lost - unknown;
  return [lost > 0 && `${lost} lost`, unknown > 0 && `${unknown} with an unknown outcome`, kept > 0 && `${kept} kept`]
    .filter(Boolean)
    .join(', ');
}
