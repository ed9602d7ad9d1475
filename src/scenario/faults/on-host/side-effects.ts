import type { StackNode } from '../../../cluster/components/cluster.js';
import { isDcs } from '../../../cluster/components/dcs-models.js';
import type { DrillHost, DrillHosts, RunningProgram } from '../../../cluster/components/host.js';
import { NotPossibleError } from '../../../core/errors.js';
import { drillOf, type HostAction, type HostScene } from './action.js';
import { requireStartAtBoot } from './power.js';

/** In the proof of a fault, where the judge reads it. */
export const MAY_RESET = 'a watchdog may reset';
/** In the proof of its heal. */
export const WAS_RESET = 'the host was reset, and has booted';

/**
 * Completes an action by what it can do beyond its target.
 * @throws NotPossibleError where a watchdog could reset a host that would not come back, or the machine of a container.
 */
export function withSideEffects(action: HostAction, node: StackNode, { cluster }: HostScene): HostAction {
  const { host, drill } = drillOf(node, cluster) ?? {};
  const { alsoStops = [] } = action;
  const all = host?.programs ?? cluster.nodes.flatMap(({ ref, program }) => (ref.id === node.ref.id && program) || []);
  const hits = [...(action.hits ?? []), ...all.filter(({ unit = '' }) => alsoStops.includes(unit))];
  const device = hits.find(hasWatchdog)?.watchdog;
  if (!drill && device !== undefined) {
    throw new NotPossibleError(`Patroni in ${node.name} can arm ${device}, which would reset the engine's machine`);
  }
  // Patroni feeds its watchdog only after it has renewed the leader key, and disarms it only in an orderly shutdown.
  const losesDcs = !action.isWholeHost && hits.some(({ name }) => isDcs(name));
  const starved = losesDcs ? drill?.hosts : device !== undefined && !action.boots && host ? [host] : [];
  const resets = starved?.filter(({ programs }) => programs.some(hasWatchdog)) ?? [];
  for (const one of resets) requireStartAtBoot(one, `Patroni's watchdog may reset ${one.name}, and `);
  const notes = [
    ...(resets.length > 0 ? [`${MAY_RESET} ${namesOf(resets)}`] : []),
    ...(alsoStops.length > 0 ? [`${alsoStops.join(', ')} may stop with it, until the heal`] : []),
    ...describeVirtualIps(drill),
    ...(action.withdraws ? ['the host gives up its virtual IPs until the heal'] : []),
  ];
  return { ...action, hits, resets, notes };
}

/** Any fault may move them: they follow the leader, or checks of which we know nothing. Empty if there are none. */
export function describeVirtualIps(drill: DrillHosts | undefined): string[] {
  const movers = drill?.hosts.flatMap(({ programs }) => programs.filter(({ virtualIps }) => virtualIps)) ?? [];
  return [...new Set(movers.map(({ name }) => name))].map((name) => {
    const addresses = new Set(movers.flatMap((one) => (one.name === name && one.virtualIps) || []));
    return `${name} may move the virtual IP ${[...addresses].join(', ')}`.trim();
  });
}

function hasWatchdog({ watchdog }: RunningProgram): boolean {
  return watchdog !== undefined;
}

function namesOf(hosts: readonly DrillHost[]): string {
  return hosts.map(({ name }) => name).join(', ');
}
