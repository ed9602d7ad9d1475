import { formatDuration } from '../../core/units.js';
import type { LogLine } from '../../history/events.js';
import type { Facts } from '../events/facts.js';
import type { Injection } from '../events/injections.js';
import { streamsAgain } from '../rejoin/streaming.js';
import type { Interval } from '../run-result.js';

/** The moments at which an emulated watchdog killed all programs of its node. */
export function resetsOf({ logs }: Pick<Facts, 'logs'>): LogLine[] {
  return logs.filter(({ tag }) => tag === 'watchdog-reset');
}

function bootAfter({ logs }: Facts, reset: LogLine): LogLine | undefined {
  return logs.find(({ tag, node, t }) => tag === 'watchdog-boot' && node === reset.node && t > reset.t);
}

/** The times from a reset of the node to the end of its boot, in which it cannot take a write. */
export function rebootsOf(node: string, facts: Facts): Interval[] {
  return resetsOf(facts)
    .filter((reset) => reset.node === node)
    .map((reset) => ({ fromMs: reset.t, toMs: bootAfter(facts, reset)?.t ?? facts.endMs }));
}

/** A device that was paused with its node fires just after the heal. */
const AFTER_HEAL_MS = 2000;

/** The reset of a fault's target while the fault was in force. */
export function resetDuring(facts: Facts, { node, beganMs, healed }: Injection): LogLine | undefined {
  const untilMs = (healed?.t ?? Infinity) + AFTER_HEAL_MS;
  return resetsOf(facts).find((reset) => reset.node === node && reset.t >= beganMs && reset.t <= untilMs);
}

/**
 * The injection as the rejoin sees it. A node that was reset can come back from the end of its boot on, unless the
 * fault outlives the reset and keeps it out until the heal.
 */
export function healedByBoot(facts: Facts, injection: Injection): Injection {
  const { node, healed } = injection;
  const reset = resetDuring(facts, injection);
  if (!reset || !healed) return injection;
  const boot = bootAfter(facts, reset);
  if (!boot) return injection;
  const isKeptOut = boot.t < healed.t && (streamsAgain(facts, node, boot.t, null)?.atMs ?? Infinity) > healed.t;
  return isKeptOut ? injection : { ...injection, healing: null, healed: { ...healed, t: boot.t } };
}

/** "The emulated watchdog reset patroni1 14.6 s after the fault."; empty without a reset. */
export function describeResets(facts: Facts): string {
  const resets = resetsOf(facts);
  const [first] = resets;
  if (!first) return '';
  if (resets.length > 1) return `The emulated watchdog reset ${resets.map(({ node }) => node).join(', then ')}.`;
  const fault = facts.faults.findLast(({ stage, t }) => stage === 'effective' && t <= first.t);
  return `The emulated watchdog reset ${first.node}${fault ? ` ${formatDuration(first.t - fault.t)} after the fault` : ''}.`;
}
