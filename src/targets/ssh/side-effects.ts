import { isDcs } from '../../cluster/components/dcs-models.js';
import type { RunningProgram } from '../../cluster/components/host.js';
import { notOnHosts, type HostAction } from '../scripts/action.js';
import { requireStartAtBoot } from './power.js';
import type { DrillHost, DrillHosts } from './hosts.js';
import { withDependants } from '../scripts/effects.js';
import { MAY_RESET } from '../../scenario/faults/proofs.js';

const WITHDRAWS =
  'the host gives up its virtual IPs until the heal: connections to them end, and they can move some seconds sooner ' +
  'than after a real failure';

/**
 * Completes an action by what it can do beyond its node, and by whom that can hurt.
 * @throws NotPossibleError where a watchdog could reset a host that would not come back, or a unit would be lost.
 */
export function withSideEffects(
  given: HostAction,
  host: DrillHost,
  drill: DrillHosts,
): HostAction & { hurts: string[] } {
  const action = withDependants(given, host.programs);
  const { hits = [], alsoStops = [], isWholeHost } = action;
  const lost = alsoStops.find((name) => hits.some(({ transientDependants }) => transientDependants?.includes(name)));
  if (lost !== undefined)
    throw notOnHosts(`the transient unit ${lost} on ${host.name} would stop too, and could not be started again`);
  // Patroni feeds its watchdog only after it has renewed the leader key, and disarms it only in an orderly shutdown.
  const losesDcs = !isWholeHost && hits.some(({ name }) => isDcs(name));
  const starved = losesDcs ? drill.hosts : hits.some(hasWatchdog) && !action.boots ? [host] : [];
  const reset = starved.filter(({ programs }) => programs.some(hasWatchdog));
  for (const one of reset) requireStartAtBoot(one, `Patroni's watchdog may reset ${one.name}, and `);
  const resets = reset.map(({ name }) => name);
  const notes = [
    ...(resets.length > 0 ? [`${MAY_RESET} ${resets.join(', ')}`] : []),
    ...(action.notes ?? []),
    ...describeVirtualIps(drill),
    ...(action.withdraws ? [WITHDRAWS] : []),
  ];
  const { onHost, inDcs } = host.others;
  const hurts = [
    ...[...(isWholeHost ? [host] : []), ...reset].flatMap(({ others }) => [...others.onHost, ...others.inDcs]),
    ...hits.flatMap(({ name }) => (isDcs(name) ? inDcs : name === 'patroni' ? [] : onHost)),
    ...alsoStops.filter((name) => !host.programs.some(({ unit }) => unit === name)),
  ];
  return { ...action, resets, notes, hurts };
}

/** Any fault may move them: they follow the leader, or checks of which we know nothing. Empty if there are none. */
export function describeVirtualIps(drill: DrillHosts): string[] {
  const movers = drill.hosts.flatMap(({ programs }) => programs.filter(({ virtualIps }) => virtualIps));
  return [...new Set(movers.map(({ name }) => name))].map((name) => {
    const addresses = new Set(movers.flatMap((one) => (one.name === name && one.virtualIps) || []));
    return `${name} may move the virtual IP ${[...addresses].join(', ')}`.trim();
  });
}

function hasWatchdog({ watchdog }: RunningProgram): boolean {
  return watchdog !== undefined;
}
