import type { HistoryEvent } from '../../history/events.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { analyse } from './analyse.js';
import { CHECKS, hasTag } from './index.js';
import { isStuckUnderAnyLoad } from './kinds/rewind.js';
import { phaseStart } from '../measure/events/facts.js';
import { RECOVERED_MS } from '../measure/outage/downtime.js';
import { listStuckNodes } from '../measure/rejoin/stuck-node.js';
import { runCheck } from './run-check.js';

/** Whether a run that is still going on has missed a limit beyond doubt. Its history is judged as if it had broken off. */
export function hasFailedAlready(scenario: Scenario, events: readonly HistoryEvent[]): boolean {
  const analysis = analyse(scenario, events);
  // Once every fault is healed, no step can help a node that is proven stuck.
  const isHealed = phaseStart(analysis.facts.phases, 'recover') !== undefined;
  if (isHealed && typeof analysis.scenario.expect.rejoin === 'object' && isStuckUnderAnyLoad(analysis)) return true;
  const { rejoin, knownHazards } = analysis.scenario.expect;
  const mayStayOut = (node: string): boolean =>
    knownHazards === 'pass' || (typeof rejoin === 'string' && node === analysis.rejoin.node);
  if (isHealed && !listStuckNodes(analysis.facts).every(mayStayOut)) return true;
  const views = [analysis, analysis.withoutObjectives].filter((view) => view !== null);
  return CHECKS.filter(({ name }) => hasTag(name, 'ends-run')).some((definition) =>
    views.some((view) => runCheck(definition, view)?.verdict === 'fail'),
  );
}

/** The replicas that keep repeating the error which stops them from streaming. They cannot catch up. */
export function listFailingReplicas(scenario: Scenario, events: readonly HistoryEvent[]): string[] {
  const { facts, nodeErrors, leadership } = analyse(scenario, events);
  const failing = nodeErrors.filter(({ failedTo }) => failedTo === 'stream').map(({ node }) => node);
  return [...failing, ...listStuckNodes(facts)].filter((node) => node !== leadership.after);
}

/** Whether writes are back, and the healed node may still rejoin. A slow shutdown shows no progress for up to a minute. */
export function isRejoinOpen(scenario: Scenario, events: readonly HistoryEvent[], nowMs: number): boolean {
  const analysis = analyse(scenario, events);
  const { node, healedMs, streaming, leads } = analysis.rejoin;
  if (node === null || healedMs === null || streaming || leads || isStuckUnderAnyLoad(analysis)) return false;
  return nowMs - (analysis.facts.acks.at(-1)?.t ?? -Infinity) < RECOVERED_MS;
}
