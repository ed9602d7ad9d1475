import { formatDuration, plural } from '../../../core/units.js';
import { WHY_UNFENCED } from '../../hazards/hazards.js';
import { hazardOfStaleWrites } from '../../measure/cluster/known-hazards.js';
import { demotedWithinMs, nameEarlyEnd } from '../../model/lease.js';
import type { Analysis } from '../../measure/analysis.js';
import { isOpenEnded } from '../../measure/events/injections.js';
import { unprobedNodes } from '../../measure/events/observation.js';
import { failureModeOf } from '../../model/predictions.js';
import { findPromotedWithoutKey } from '../../measure/failover/promotion.js';
import { acknowledgedBy, describePeriods } from '../../measure/writes/split-brain.js';
import { findUnseenPrimaries } from '../../measure/writes/unseen-primaries.js';
import { defineCheck, blindReason, inconclusive, judgeCount, pass } from '../check.js';
import { describeUnit } from '../../measure/cluster/supervisor.js';
import { resetsOf } from '../../measure/cluster/watchdog.js';
import { NOT_SERVING } from '../../measure/failover/command-causes.js';
import { listRestarts } from '../../measure/events/restarts.js';
import { formatList } from '../../../core/words.js';
import { firstIds } from '../../measure/events/first-ids.js';

/**
 * Writes that a node acknowledged after a newer timeline had taken writes, or after a promotion without the leader key:
 * split-brain, proven by two acknowledgements.
 */
export const staleWrites = defineCheck({
  name: 'stale-writes',
  label: 'split-brain',
  failureSummary: 'two nodes took writes',
  harm: 'split-brain',
  limits: {
    staleWrites: { origin: 'invariant', setsCourse: true },
  },
  rank: 30,
  tags: ['split-brain', 'ledger', 'limit', 'ends-run'],
  machineCanExplain: false,
  hazard: (analysis) => (analysis.scenario.expect.staleWrites.holds(0) ? hazardOfStaleWrites(analysis) : undefined),
  needs: { acknowledgedWrites: true, sight: ['answers'] },
  judge: (analysis) => {
    const { facts, splitBrain, scenario } = analysis;
    const expected = scenario.expect.staleWrites.toString();
    const { stale, witness } = splitBrain.all;
    if (stale.length === 0 && facts.directWrites.length === 0) {
      return inconclusive(expected, '0', 'no node was written to directly, and a route may hide a second primary');
    }
    const unprobed = unprobedNodes(facts);
    if (stale.length === 0 && unprobed.length > 0) {
      return inconclusive(expected, '0', `${formatList(unprobed)} could not be asked directly`);
    }
    const blind = analysis.blindness.find(({ kind }) => kind === 'answers') ?? findUnseenPrimaries(analysis);
    if (stale.length === 0 && blind) return inconclusive(expected, '0', blindReason(blind), blind.events);
    const [reset] = resetsOf(facts);
    // A scenario that shows the hazard may run on a stack that has the remedy.
    if (stale.length === 0 && reset && scenario.hazard && !scenario.expect.staleWrites.holds(0)) {
      return pass(`${expected} without a watchdog`, `0: it reset ${reset.node}`, [reset.id]);
    }
    const evidence = [...(witness ? [witness.id] : []), ...firstIds(stale, 5), ...firstIds(stale.slice(-1))];
    return judgeCount(
      scenario.expect.staleWrites,
      { count: stale.length, noun: 'stale write' },
      () => `${describeStaleWrites(analysis)} ${describeUnit(analysis)}`.trimEnd(),
      [...new Set(evidence)],
    );
  },
});

/** "patroni1 acknowledged 412 writes on timeline 1 for 18.2 s after patroni2 had taken writes on timeline 2: …" */
function describeStaleWrites(analysis: Analysis): string {
  const { splitBrain } = analysis;
  const { stale, witness, periods, nodes } = splitBrain.all;
  if (!witness) return 'no stale write';
  const promoted = findPromotedWithoutKey(analysis);
  if (promoted !== null) {
    const own = stale.filter((ack) => splitBrain.keyless.has(ack) && acknowledgedBy(ack) === promoted);
    const more = own.length < stale.length ? ` The run has ${plural(stale.length, 'stale write')} in all.` : '';
    return `${promoted} left recovery without the leader key, and acknowledged ${plural(own.length, 'write')} while ${acknowledgedBy(witness) ?? 'the leader'} held the key.${more}`;
  }
  const timelines = formatList([...new Set(stale.map((ack) => String(ack.timeline)))]);
  const rightful = periods.length > 1 ? null : acknowledgedBy(witness);
  const why = wasStartedWithoutPatroni(analysis)
    ? `PostgreSQL was started again on ${formatList(nodes)} while no Patroni ran there`
    : `it was not fenced${whyNotFenced(analysis)}`;
  return (
    `${formatList(nodes) || 'A node'} acknowledged ${plural(stale.length, 'write')} on timeline ${timelines}` +
    `${describePeriods(periods)} after ${rightful ?? 'another node'} had taken writes on timeline ` +
    `${witness.timeline}: ${why}.`
  );
}

/** Whether each second primary had been down, and its Patroni has neither answered nor logged a start since. */
function wasStartedWithoutPatroni({ facts, splitBrain }: Analysis): boolean {
  const { nodes, stale } = splitBrain.all;
  const wasStarted = (node: string): boolean => {
    const staleMs = stale.find((ack) => acknowledgedBy(ack) === node)?.t ?? 0;
    const isOwn = (event: { node: string; t: number }): boolean => event.node === node && event.t < staleMs;
    const patroni = facts.members.findLast(isOwn);
    if (patroni?.reachable !== false) return false;
    const down = facts.probesByNode
      .get(node)
      ?.findLast(({ t, code = '' }) => t < staleMs && NOT_SERVING.includes(code));
    const logs = facts.logs.filter((log) => isOwn(log) && log.t > (facts.firstFaultMs ?? 0));
    // A packet rule can refuse a probe too, so the log has to show the stop or the start.
    const hasRestarted = listRestarts(facts).some(
      (one) => one.node === node && one.fromMs > (facts.firstFaultMs ?? 0) && one.fromMs < staleMs,
    );
    const isByPatroni = logs.some(({ tag, t }) => t > patroni.t && (tag === 'holdup' || tag === 'promoting'));
    return down !== undefined && down.t > patroni.t && hasRestarted && !isByPatroni;
  };
  return nodes.length > 0 && nodes.every(wasStarted);
}

function whyNotFenced({ splitBrain, leadership, facts, injections }: Analysis): string {
  const { config } = facts;
  if (resetsOf(facts).some(({ node }) => splitBrain.all.nodes.includes(node)))
    return ' (the watchdog reset it too late)';
  const [first, last] = [splitBrain.all.stale[0], splitBrain.all.stale.at(-1)];
  if (!config || !first || !last) return '';
  const healedMs = Math.max(...injections.map((one) => (isOpenEnded(one) ? Infinity : (one.healed?.t ?? Infinity))));
  if (injections.length > 0 && last.t > healedMs + demotedWithinMs(config.patroni))
    return `, and went on for ${formatDuration(last.t - healedMs)} after the last fault was over`;
  if (config.patroni.synchronousMode && first.t > (leadership.causedBy?.healing?.t ?? Infinity))
    return ' once its fault was over, in spite of synchronous_mode';
  const { step, node, healed } = leadership.causedBy ?? {};
  // The fault explains only the writes of its own node, and those that began while it was in force.
  if (splitBrain.all.nodes.some((stale) => stale !== node) || first.t > (healed?.t ?? Infinity)) return '';
  const mode = step && failureModeOf(step, config.patroni);
  const earlyEnd = mode === 'isolated' && nameEarlyEnd(config.dcs);
  if (earlyEnd)
    return ` (Consul's ${earlyEnd} can delete the leader key before ttl, and so before it has demoted itself)`;
  return mode && WHY_UNFENCED[mode] ? ` (${WHY_UNFENCED[mode]})` : '';
}
