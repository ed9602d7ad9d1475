import { isUpperLimit } from '../../../core/comparison.js';
import type { Interval } from '../../../core/interval.js';
import { hasTag } from '../../checks/index.js';
import type { Check } from '../../checks/result.js';
import type { Analysis } from '../../measure/analysis.js';
import { neverBegan } from '../../measure/events/facts.js';
import { findFaultMs } from '../../measure/events/fault-clock.js';
import { listOutageSummaries } from '../../measure/outage/summaries.js';
import { stalenessOf } from '../../measure/reads/reads.js';
import { HANG_MS } from './answers.js';
import { describeState, type SeenState } from './describe-state.js';
import { readState, type Moment } from './state.js';

type When = Pick<Moment, 'use' | 'atMs' | 'isOfAllNodes'>;

/** Returns the state at the moment of a miss that is no outage of the load; undefined if the miss has no moment. */
export function showState(check: Check, analysis: Analysis): SeenState | undefined {
  const { facts } = analysis;
  const when = neverBegan(facts) ? undefined : findWhen(check, analysis);
  if (!when || when.atMs <= findFaultMs(facts)) return undefined;
  const time: Interval = { fromMs: when.atMs - HANG_MS, toMs: when.atMs + HANG_MS };
  const outage = { ...time, fromMs: findFaultMs(facts) };
  return describeState(readState({ analysis, facts, outage, time, ...when }));
}

function findWhen(check: Check, analysis: Analysis): When | undefined {
  const { facts, leadership } = analysis;
  if (check.name === 'stale-reads') return toWhen('read', findStaleMs(analysis));
  if (check.name === 'clients') return toWhen('write', findClientMs(check, analysis));
  // A loss is decided by the node that takes over.
  if (check.name === 'lost-writes') return toWhen('write', leadership.change?.t, true);
  if (hasTag(check.name, 'told-apart')) return undefined;
  if (hasTag(check.name, 'of-end')) return toWhen('read', findAbsenceMs(analysis));
  const requests = [facts.reads, facts.writes, facts.directWrites].flatMap((all) =>
    all.filter(({ id }) => check.evidence.includes(id)),
  );
  const last = requests.at(-1);
  return last && toWhen(last.kind === 'read' ? 'read' : 'write', last.t, true);
}

function toWhen(use: When['use'], atMs: number | undefined, isOfAllNodes = false): When | undefined {
  return atMs === undefined ? undefined : { use, atMs, isOfAllNodes };
}

/** The first read that was staler than the limit. A count has no such read, so the middle one stands for all. */
function findStaleMs({ facts, staleReads: { reads }, scenario }: Analysis): number | undefined {
  const limit = scenario.expect.staleReads;
  const limitMs = isUpperLimit(limit) && !limit.isCount ? limit.value : Infinity;
  return (reads.find((read) => (stalenessOf(read, facts) ?? 0) > limitMs) ?? reads[reads.length >> 1])?.t;
}

/** The limit of a node that came back too late, or else the end of the load. */
function findAbsenceMs({ facts, rejoin: { ms, healedMs }, scenario }: Analysis): number {
  const { rejoin: expected } = scenario.expect;
  const limitMs = typeof expected === 'object' ? expected.within.ms : Infinity;
  const isLate = ms !== null && healedMs !== null && ms > limitMs;
  return isLate ? healedMs + limitMs : facts.load.toMs - HANG_MS;
}

/** When the RTO passed in the longest outage of a client that has failed, or else shortly before its end. */
function findClientMs({ limits = [] }: Check, analysis: Analysis): number | undefined {
  const [longest] = listOutageSummaries(analysis)
    .filter(({ sender }) => limits.some(({ client, verdict }) => client === sender && verdict === 'fail'))
    .sort((a, b) => b.measuredMs - a.measuredMs);
  if (!longest) return undefined;
  const { fromMs, toMs } = longest;
  const limitAtMs = fromMs + (analysis.scenario.userOptions?.rtoMs ?? Infinity);
  return Math.min(limitAtMs, Math.max((fromMs + toMs) / 2, Math.min(toMs, analysis.facts.load.toMs) - HANG_MS));
}
