import { formatWhen } from '../events/fault-clock.js';
import type { LogLine } from '../../../history/events.js';
import type { Facts } from '../events/facts.js';
import type { Injection } from '../events/injections.js';
import { streamsAgain } from '../rejoin/streaming.js';
import type { Interval } from '../../../core/interval.js';
import { MAY_RESET } from '../../../scenario/faults/proofs.js';

/** A reset, or the end of its boot. */
type Moment = Pick<LogLine, 'id' | 't' | 'unc' | 'node'> & { kind: string };

/**
 * The moments at which an emulated watchdog killed all programs of its node, or at which a host died during a fault
 * that starves its watchdog.
 */
export function resetsOf({ logs, containers, faults }: Pick<Facts, 'logs' | 'containers' | 'faults'>): Moment[] {
  const isStarved = ({ node, t, unc }: Moment): boolean =>
    faults.some(
      (one) =>
        one.node === node &&
        one.t <= t + unc &&
        one.proof?.includes(MAY_RESET) &&
        !faults.some(
          ({ injection, stage, t: endMs }) => injection === one.injection && stage === 'healed' && endMs < t - unc,
        ),
    );
  const deaths = containers.filter((event) => event.action === 'die' && isStarved(event));
  return [...logs.filter(({ tag }) => tag === 'watchdog-reset'), ...deaths];
}

function bootAfter({ logs, containers }: Facts, reset: Moment): Moment | undefined {
  const boots: Moment[] =
    reset.kind === 'log'
      ? logs.filter(({ tag }) => tag === 'watchdog-boot')
      : containers.filter(({ action }) => action === 'start');
  return boots.find(({ node, t }) => node === reset.node && t > reset.t);
}

/** The times from a reset of the node to the end of its boot, in which it cannot take a write. */
export function rebootsOf(node: string, facts: Facts): Interval[] {
  return resetsOf(facts)
    .filter((reset) => reset.node === node)
    .map((reset) => ({ fromMs: reset.t - reset.unc, toMs: bootAfter(facts, reset)?.t ?? facts.endMs }));
}

/** A device that was paused with its node fires just after the heal. */
const AFTER_HEAL_MS = 2000;

/** The reset of a fault's target while the fault was in force. */
export function resetDuring(facts: Facts, { node, beganMs, healed }: Injection): Moment | undefined {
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
  const watchdog = first.kind === 'log' ? 'The emulated watchdog' : 'The watchdog';
  if (resets.length > 1) return `${watchdog} reset ${resets.map(({ node }) => node).join(', then ')}.`;
  const isAfterFault = facts.faults.some(({ stage, t }) => stage === 'effective' && t <= first.t);
  return `${watchdog} reset ${first.node}${isAfterFault ? ` ${formatWhen(facts, first.t)}` : ''}.`;
}
