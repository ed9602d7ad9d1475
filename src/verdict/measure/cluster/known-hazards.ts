import { isDcs } from '../../../cluster/components/dcs-models.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { LogTag } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import { configurationOfRun } from './configuration.js';
import type { Injection } from '../events/injections.js';
import { promisesOf } from '../../hazards/promises.js';
import { hazardFor, HAZARDS } from '../../hazards/hazards.js';
import { demotedWithinMs } from '../../model/lease.js';
import { acknowledgedBy, type TimelineAck } from '../writes/split-brain.js';
import { interruptedRewindIn } from '../rejoin/interrupted-rewind.js';
import { obstacleOf } from '../rejoin/stuck-node.js';

/** Each function names the known hazard that explains all that a check has found; undefined: a part is unexplained. */

/** A node that could not be demoted, until Patroni has had one cycle after the heal. */
export function hazardOfStaleWrites(analysis: Analysis): string | undefined {
  const configuration = configurationOfRun(analysis);
  if (!configuration) return undefined;
  const promises = promisesOf(configuration);
  const graceMs = demotedWithinMs(configuration.patroni);
  const explains = (ack: TimelineAck, { step, node, beganMs, healed }: Injection): string | undefined => {
    if (step === null || ack.t < beganMs || ack.t > (healed?.t ?? Infinity) + graceMs) return undefined;
    const { hazard, stopsFailover } = traitsOf(step);
    return stopsFailover || node === acknowledgedBy(ack) ? hazardFor('split-brain', hazard, promises) : undefined;
  };
  const names = analysis.splitBrain.all.stale.map((ack) =>
    analysis.injections.map((injection) => explains(ack, injection)).find(Boolean),
  );
  return names.includes(undefined) ? undefined : names[0];
}

/** The writes of a leader that a forced failover replaced. */
export function hazardOfLoss({ injections, facts, failovers, ledger }: Analysis): string | undefined {
  const patroni = facts.config?.patroni;
  if (!patroni?.synchronousMode) return undefined;
  const forced = injections.flatMap(({ step, effective, beganMs }) => {
    const name = step && hazardFor('loss', traitsOf(step).hazard);
    if (!name || !effective || effective.outcome === 'refused') return [];
    const next = failovers.find(({ leadership }) => (leadership.change?.t ?? 0) > beganMs)?.leadership;
    // A leader that does not act on the request keeps its key for ttl.
    const isOwn = next?.change && next.change.t <= effective.t + patroni.ttlMs + demotedWithinMs(patroni);
    return isOwn ? [{ name, timeline: next.oldTimeline }] : [];
  });
  const names = ledger.lost.map((write) => forced.find(({ timeline }) => timeline === write.timeline)?.name);
  return names.includes(undefined) ? undefined : names[0];
}

/** Why these nodes stay out. */
export function hazardOfAbsence(analysis: Analysis, nodes: readonly string[]): string | undefined {
  const names = nodes.map((node) => whyOut(analysis, node));
  return names.includes(undefined) ? undefined : names[0];
}

function whyOut(analysis: Analysis, node: string): string | undefined {
  const { facts, injections } = analysis;
  if (interruptedRewindIn(facts.logs.filter((log) => log.node === node))) return 'rewind-interrupted';
  const configuration = configurationOfRun(analysis);
  const lastMs = (...tags: LogTag[]): number =>
    facts.logs.findLast((log) => log.node === node && tags.includes(log.tag))?.t ?? -Infinity;
  const wellMs = lastMs('rewind-done', 'basebackup-done');
  const isKilled = ({ step, node: hit, beganMs }: Injection): boolean =>
    hit === node && beganMs < lastMs('data-unusable') && step !== null && traitsOf(step).killsPatroni === true;
  const obstacle = obstacleOf(facts, node, 0)?.tag;
  const logged = obstacle && HAZARDS.find((hazard) => hazard.obstacle === obstacle)?.name;
  if (hazardFor('stuck', logged, configuration ? promisesOf(configuration) : {})) return logged;
  const rewindMs = lastMs('rewind-start');
  const failedMs = lastMs('rewind-failed') > rewindMs ? lastMs('rewind-failed') : Infinity;
  const members = (facts.start?.nodes ?? []).filter(({ role }) => role === 'patroni' || isDcs(role));
  const isDisturbed = injections.some(
    ({ node: hit, beganMs, healed }) =>
      members.some(({ name }) => name === hit) && beganMs < failedMs && (healed?.t ?? Infinity) > rewindMs,
  );
  if (rewindMs > wellMs && isDisturbed) return 'rewind-impossible';
  return lastMs('data-unusable') > wellMs && injections.some(isKilled) ? 'reinit-killed' : undefined;
}
