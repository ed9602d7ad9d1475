import { Comparison } from '../../../core/comparison.js';
import type { ClientWrite } from '../../../history/client.js';
import type { Analysis } from '../analysis.js';
import { expectedOf as findExpectedLoss } from './expected-loss.js';
import type { Interval } from '../../../core/interval.js';
import { measureLossSpanMs } from './loss-span.js';

/** A client's missing writes that a failover cannot have lost, by when they were acknowledged. */
export interface UnexplainedLoss {
  /** After the last promotion, or after the first fault in a run without one. */
  afterwards: number;
  /** While no node took any write. */
  duringOutage: number;
  /** While the database lost nothing: later writes of the same leader survived. */
  earlier: number;
  /** While a second primary took writes, which may have stored them until its rewind. Absent if there are none. */
  besideSecondPrimary?: number;
}

/** The load and a client write within this time of each other, and a client may answer a moment before it commits. */
const NEAR_MS = 2000;

const MOST_TIMES = 300;

/** The fields of a client's outcome about its acknowledged writes that are missing at the end. */
export function summarizeLosses(
  acks: readonly ClientWrite[],
  lost: readonly ClientWrite[],
  analysis: Analysis,
): { lost: number; lostAtMs?: number[]; lostSpanMs?: number; unexplainedLoss?: UnexplainedLoss } {
  if (lost.length === 0) return { lost: 0 };
  const step = Math.ceil(lost.length / MOST_TIMES);
  const lostAtMs = lost.filter((_write, index) => index % step === 0).map(({ t }) => Math.round(t));
  const unexplainedLoss = findUnexplainedLoss(lost, analysis);
  const lostSpanMs = measureLossSpanMs(acks, lost, analysis);
  return { lost: lost.length, lostAtMs, lostSpanMs, ...(unexplainedLoss && { unexplainedLoss }) };
}

/** Null if replication can have lost all of `lost`. It loses only the last commits of a leader before a promotion. */
function findUnexplainedLoss(lost: readonly ClientWrite[], analysis: Analysis): UnexplainedLoss | null {
  const { facts, ledger, splitBrain } = analysis;
  const unreplicated = listUnreplicatedTimes(analysis);
  const lastPromotionMs = unreplicated.at(-1)?.toMs ?? facts.firstFaultMs ?? Infinity;
  const taken = [...facts.acks, ...facts.directWrites.filter(({ outcome }) => outcome === 'ok')];
  // A scenario can allow other losses, such as those of a disk or of a second primary. The load then has them too.
  const allowed = findExpectedLoss(analysis) instanceof Comparison ? ledger.lost : [];
  const loss: UnexplainedLoss = { afterwards: 0, duringOutage: 0, earlier: 0 };
  let besideSecondPrimary = 0;
  for (const { startMs, t } of lost) {
    const isNear = (other: { t: number }): boolean => other.t > startMs - NEAR_MS && other.t < t + NEAR_MS;
    if (allowed.some(isNear)) continue;
    // Without the probes of each node, an old leader may have taken writes unseen.
    if (facts.directWrites.length > 0 && !taken.some(isNear)) loss.duringOutage += 1;
    else if (t > lastPromotionMs && splitBrain.all.stale.some(isNear)) besideSecondPrimary += 1;
    else if (t > lastPromotionMs) loss.afterwards += 1;
    else if (!unreplicated.some(({ fromMs, toMs }) => t >= fromMs - NEAR_MS && t <= toMs)) loss.earlier += 1;
  }
  if (besideSecondPrimary > 0) return { ...loss, besideSecondPrimary };
  return loss.afterwards + loss.duringOutage + loss.earlier > 0 ? loss : null;
}

/** For each promotion: the time from the last write of the load that it kept, until the promotion. */
function listUnreplicatedTimes({ facts, ledger, failovers }: Analysis): Interval[] {
  const lost = new Set(ledger.lost);
  const promotionsMs = failovers.flatMap(({ milestones }) => milestones.T6?.atMs ?? []);
  const times: Interval[] = [];
  let [newest, keptMs] = [facts.allWrites.acks[0]?.timeline ?? 0, 0];
  for (const ack of facts.allWrites.acks) {
    const { timeline = newest, startMs, t } = ack;
    if (timeline > newest) {
      // Where the promotion itself was not seen, it came before the first write on the new timeline.
      times.push({ fromMs: keptMs, toMs: promotionsMs.findLast((ms) => ms > keptMs && ms < t) ?? t });
      newest = timeline;
    }
    if (!lost.has(ack)) keptMs = Math.max(keptMs, startMs);
  }
  // The load may never have reached the last leader.
  const unreachedMs = promotionsMs.findLast((ms) => ms > keptMs);
  return unreachedMs === undefined ? times : [...times, { fromMs: keptMs, toMs: unreachedMs }];
}
