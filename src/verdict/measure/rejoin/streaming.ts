import type { LogLine, Member, Probe } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import { holderAt, isPrimary } from '../failover/leader.js';
import { lsnBytes } from '../../../core/lsn.js';
import { milestone } from '../failover/milestones.js';
import type { Milestone } from '../results.js';
import { lastBefore } from '../../../core/sorted.js';

/** A replica that receives nothing for this long from a leader that writes is cut off, whatever its state says. */
export const STALLED_MS = 2000;

/** What was seen of one node since its heal. */
interface Sightings {
  /** Those that it answered. */
  probes: Probe[];
  /** Log lines and states of Patroni that say it streams on the right timeline. */
  logs: LogLine[];
  states: Member[];
  streams: (probe: Probe) => boolean;
}

/**
 * T9: when the first stream began that went on to deliver WAL, on `timeline` or a later one; null: none did.
 * A walreceiver reports `streaming` before it has connected, and logs "started streaming" before the leader has looked
 * for the segment (walreceiver.c). Such signs only date a stream that progress has proven.
 */
export function streamsAgain(facts: Facts, node: string, fromMs: number, timeline: number | null): Milestone | null {
  const seen = sightingsOf(facts, node, fromMs, timeline);
  const progress = seen.probes.find((probe, index) => {
    const before = seen.probes[index - 1];
    return before !== undefined && seen.streams(before) && seen.streams(probe) && keepsUp(facts, before, probe);
  });
  // The runner compares WAL positions too. The load may end, or the next fault begin, before a second probe.
  const waits = facts.waits.filter(
    ({ what, reached, without, t }) => what === 'recovered' && reached && without !== node && t >= fromMs,
  );
  const lasting = seen.probes.length === 0 ? seen.states.find((state) => lasts(facts, state)) : undefined;
  const proofs = [progress, ...waits, lasting].filter((proof) => proof !== undefined).sort((a, b) => a.t - b.t);
  return proofs.map(({ t }) => startOfStream(seen, t)).find((start) => start !== null) ?? null;
}

/**
 * T9 of a `nostream` node: it is on `timeline`, and has replayed WAL that the leader wrote after `fromMs`. Patroni's
 * state alone proves nothing, since an empty archive gives the same.
 */
export function restoresAgain(facts: Facts, node: string, fromMs: number, timeline: number | null): Milestone | null {
  const states = facts.members.filter((state) => state.node === node);
  if (!states.some(({ followsArchive }) => followsArchive)) return null;
  const follows = ({ t: ms }: { t: number }): boolean => {
    const state = lastBefore(states, ({ t }) => t > ms);
    return ms >= fromMs && state?.followsArchive === true && (state.timeline ?? 0) >= (timeline ?? 0);
  };
  const ofLeader = facts.probes.find(
    (probe) => probe.t >= fromMs && isPrimary(probe) && (probe.timeline ?? 0) >= (timeline ?? 0),
  );
  const written = lsnBytes(ofLeader?.lsn) ?? Infinity;
  const probe = facts.probesByNode.get(node)?.find((own) => follows(own) && (lsnBytes(own.lsn) ?? 0) >= written);
  return probe ? milestone(probe) : null;
}

function sightingsOf(facts: Facts, node: string, fromMs: number, timeline: number | null): Sightings {
  const onTimeline = (own: number | undefined): boolean => timeline === null || own === undefined || own >= timeline;
  const saysStreaming = (state: Member | undefined): boolean =>
    state?.replicationState === 'streaming' && onTimeline(state.timeline);
  const states = facts.members.filter((state) => state.node === node);
  const probes = (facts.probesByNode.get(node) ?? []).filter(({ t, outcome }) => t >= fromMs && outcome === 'ok');
  // A role without pg_monitor sees the positions, but not the walreceiver. A node that is stuck has none to show.
  const seesReceiver = facts.probes.some(({ walReceiver }) => typeof walReceiver === 'string');
  return {
    probes,
    logs: facts.logs.filter(
      (log) => log.node === node && log.tag === 'streaming' && log.t >= fromMs && onTimeline(timelineIn(log.line)),
    ),
    states: states.filter((state) => state.t >= fromMs && saysStreaming(state)),
    streams: (probe) =>
      seesReceiver
        ? probe.walReceiver === 'streaming' && onTimeline(probe.timeline)
        : !isPrimary(probe) && saysStreaming(lastBefore(states, ({ t }) => t > probe.t)),
  };
}

/** Whether the node received WAL between two probes, or lacks none: a leader without writes sends nothing. */
function keepsUp({ probesByNode, leaderKeys }: Facts, before: Probe, probe: Probe): boolean {
  // A history without positions can only show that the stream lasted.
  if (probe.receivedLsn === undefined) return true;
  const received = lsnBytes(probe.receivedLsn) ?? 0;
  if (received > (lsnBytes(before.receivedLsn) ?? Infinity)) return true;
  const ofLeader = probesByNode.get(holderAt(leaderKeys, probe.t) ?? '') ?? [];
  const written = lsnBytes(lastBefore(ofLeader, ({ t }) => t > probe.t)?.lsn);
  return written !== null && Math.max(received, lsnBytes(probe.lsn) ?? 0) >= written;
}

/** Whether Patroni went on reporting that state. It is all that is known of a node that no probe reaches. */
function lasts({ members, load }: Facts, state: Member): boolean {
  const ended = members.find(
    ({ node, t, replicationState }) => node === state.node && t > state.t && replicationState !== 'streaming',
  );
  return (ended?.t ?? load.toMs) - state.t >= STALLED_MS;
}

/** The first sign of the stream that was delivering WAL at `provenMs`; null: there is none. */
function startOfStream({ probes, logs, states, streams }: Sightings, provenMs: number): Milestone | null {
  const earlier = probes.filter(({ t }) => t <= provenMs);
  const broken = earlier.findLastIndex((probe) => !streams(probe));
  const brokenMs = earlier[broken]?.startMs ?? Number.NEGATIVE_INFINITY;
  const isOfStream = ({ t }: { t: number }): boolean => t >= brokenMs && t <= provenMs;
  // Each attempt logs its own line, and all but the last have failed.
  const log = logs.findLast(isOfStream);
  const [first, last] = [earlier[broken + 1], earlier.at(-1)];
  const hadStalled = first !== undefined && last !== undefined && last.t - first.t > STALLED_MS;
  if (hadStalled) return milestone(log && last.t - log.t <= STALLED_MS ? log : last);
  const signs = [first, log, states.findLast(isOfStream)].filter((sign) => sign !== undefined);
  const [earliest] = signs.filter(({ t }) => t >= (log?.t ?? 0) - STALLED_MS).sort((a, b) => a.t - b.t);
  return earliest ? milestone(earliest) : null;
}

/** The timeline of "started streaming WAL from primary at 0/3000000 on timeline 2". */
function timelineIn(line: string): number | undefined {
  const match = /timeline (\d+)/i.exec(line);
  return match ? Number(match[1]) : undefined;
}
