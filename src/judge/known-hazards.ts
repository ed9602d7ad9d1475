import type { HazardName } from '../faults/hazards.js';
import { traitsOf } from '../faults/registry.js';
import type { LogTag } from '../history/events.js';
import type { Analysis } from './analysis.js';
import { configurationOfRun } from './configuration.js';
import type { Injection } from './injections.js';
import { promisesOf, type Configuration } from './promises.js';
import { acknowledgedBy, type TimelineAck } from './split-brain.js';

/** Each function names the known hazard that explains all that a check has found; undefined: a part is unexplained. */

/** For Patroni to start, and for PostgreSQL to stop. */
const DEMOTION_MS = 5000;

/** How long a Patroni that works again needs to demote an old leader. */
export function demotedWithinMs({ loopWaitMs, retryTimeoutMs }: Configuration['patroni']): number {
  return loopWaitMs + retryTimeoutMs + DEMOTION_MS;
}

/** A node that could not be demoted, until Patroni has had one cycle after the heal. */
export function hazardOfStaleWrites(analysis: Analysis): HazardName | undefined {
  const configuration = configurationOfRun(analysis);
  if (!configuration) return undefined;
  const { keepsWrites, fences } = promisesOf(configuration);
  const graceMs = demotedWithinMs(configuration.patroni);
  const explains = (ack: TimelineAck, { step, node, beganMs, healed }: Injection): HazardName | undefined => {
    if (step === null || ack.t < beganMs || ack.t > (healed?.t ?? Infinity) + graceMs) return undefined;
    const { hazards, container, stopsFailover } = traitsOf(step);
    if (stopsFailover) return hazards?.stale;
    // A watchdog stands still with its machine.
    const isFenced = container === 'frozen' ? keepsWrites : fences;
    return node === acknowledgedBy(ack) && !isFenced ? hazards?.stale : undefined;
  };
  const names = analysis.splitBrain.all.stale.map((ack) =>
    analysis.injections.map((injection) => explains(ack, injection)).find(Boolean),
  );
  return names.includes(undefined) ? undefined : names[0];
}

export function hazardOfLoss({ injections, facts }: Analysis): HazardName | undefined {
  if (!facts.config?.patroni.synchronousMode) return undefined;
  const carriedOut = injections.filter(({ effective }) => effective && effective.outcome !== 'refused');
  return carriedOut.map(({ step }) => (step ? traitsOf(step).hazards?.loss : undefined)).find(Boolean);
}

/** Why these nodes stay out. */
export function hazardOfAbsence(analysis: Analysis, nodes: readonly string[]): HazardName | undefined {
  const names = nodes.map((node) => whyOut(analysis, node));
  return names.includes(undefined) ? undefined : names[0];
}

function whyOut(analysis: Analysis, node: string): HazardName | undefined {
  const { facts, injections } = analysis;
  const configuration = configurationOfRun(analysis);
  const lastMs = (...tags: LogTag[]): number =>
    facts.logs.findLast((log) => log.node === node && tags.includes(log.tag))?.t ?? -Infinity;
  const wellMs = lastMs('rewind-done', 'basebackup-done');
  const isKilled = ({ step, node: hit }: Injection): boolean =>
    hit === node && step !== null && traitsOf(step).killsPatroni === true;
  if (lastMs('wal-removed') > wellMs) return 'wal-removed';
  if (lastMs('timeline-forked') > wellMs && configuration && promisesOf(configuration).rejoins === false)
    return 'rewind-off';
  const rewindMs = lastMs('rewind-start');
  const isDisturbed = injections.some(({ healed }) => (healed?.t ?? Infinity) > rewindMs);
  if (rewindMs > wellMs && isDisturbed) return 'rewind-impossible';
  return lastMs('data-unusable') > wellMs && injections.some(isKilled) ? 'reinit-killed' : undefined;
}
