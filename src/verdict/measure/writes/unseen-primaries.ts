import type { Probe } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import { TOLERATED_MS, type Blindness } from '../events/observation.js';
import { shutdownsOf, STARTS_WITHIN_MS } from '../events/silences.js';
import { NOT_SERVING } from '../failover/command-causes.js';
import { isPrimary } from '../failover/leader.js';
import { durationOf, type Interval } from '../../../core/interval.js';

/** What is known of a node's role at one moment. `promoted`: it takes writes from now on. */
interface Sighting {
  t: number;
  role: 'primary' | 'promoted' | 'no-primary';
}

/**
 * The blindness of a probe, or the stall of the harness, that can have hidden a split-brain. That needs a second in
 * which the unobserved node and another one may both have been primaries.
 */
export function findUnseenPrimaries({ facts, blindness }: Analysis): Blindness | undefined {
  const spans = new Map(facts.patroniNodes.map((node) => [node, listPrimarySpans(facts, node)]));
  const canHide = ({ node: blind, times }: Blindness): boolean =>
    [...spans].some(([node, own]) => {
      if (blind !== null && blind !== node) return false;
      const unseen = intersect(own, times);
      const beside = [...spans].flatMap(([other, theirs]) => (other === node ? [] : intersect(unseen, theirs)));
      return beside.reduce((sum, span) => sum + durationOf(span), 0) >= TOLERATED_MS;
    });
  return [...blindness.filter(({ kind }) => kind === 'probe'), ...listStalls(facts)].find(canHide);
}

/** The probes run in the thread of the load, so all of them are blind while it stalls. */
function listStalls({ loopDelays, firstFaultMs }: Facts): Blindness[] {
  return loopDelays
    .filter(({ thread, maxMs, t }) => thread === 'workload' && maxMs > TOLERATED_MS && t > (firstFaultMs ?? 0))
    .map(({ id, t, maxMs, periodMs }) => ({
      observer: 'probe',
      kind: 'probe',
      node: null,
      totalMs: maxMs,
      // The stall ended somewhere in the period of this report.
      times: [{ fromMs: t - periodMs - maxMs, toMs: t }],
      reason: 'the harness itself was late',
      events: [id],
    }));
}

/** The times in which the node may have been a primary. */
function listPrimarySpans(facts: Facts, node: string): Interval[] {
  const sightings = listSightings(facts, node);
  const wouldLogPromotion =
    facts.logs.some((log) => log.node === node && log.tag === 'streaming') &&
    !facts.gaps.some((gap) => gap.observer === 'logs' && gap.node === node);
  const spans: Interval[] = [];
  let before: Sighting = { t: 0, role: 'primary' };
  for (const after of [...sightings, { t: facts.load.toMs, role: 'no-primary' } as const]) {
    const isLongUnseen = after.t - before.t >= STARTS_WITHIN_MS && !wouldLogPromotion;
    if (after.t > before.t && (before.role !== 'no-primary' || after.role === 'primary' || isLongUnseen)) {
      const last = spans.at(-1);
      if (last?.toMs === before.t) last.toMs = after.t;
      else spans.push({ fromMs: before.t, toMs: after.t });
    }
    before = after;
  }
  return spans;
}

function listSightings(facts: Facts, node: string): Sighting[] {
  const ends = [
    ...shutdownsOf(node, facts).map(({ fromMs }) => fromMs),
    ...facts.containers.filter((one) => one.node === node && one.action === 'die').map(({ t }) => t),
  ];
  const promotions = facts.logs.filter((log) => log.node === node && log.tag === 'accepting');
  return [
    ...(facts.probesByNode.get(node) ?? []).flatMap(readSighting),
    ...ends.map((t): Sighting => ({ t, role: 'no-primary' })),
    ...promotions.map(({ t }): Sighting => ({ t, role: 'promoted' })),
  ].sort((a, b) => a.t - b.t);
}

/** A late harness reads an answer long after it was given, so a primary is dated by the question. */
function readSighting(probe: Probe): Sighting[] {
  if (isPrimary(probe)) return [{ t: probe.startMs, role: 'primary' }];
  const isNoPrimary = probe.inRecovery === true || NOT_SERVING.includes(probe.code ?? '');
  return isNoPrimary ? [{ t: probe.t, role: 'no-primary' }] : [];
}

function intersect(some: readonly Interval[], others: readonly Interval[]): Interval[] {
  return some
    .flatMap((one) =>
      others.map(({ fromMs, toMs }) => ({ fromMs: Math.max(one.fromMs, fromMs), toMs: Math.min(one.toMs, toMs) })),
    )
    .filter((span) => durationOf(span) > 0);
}
