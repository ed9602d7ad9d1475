import { traitsOf } from '../../faults/registry.js';
import { isSelector } from '../../faults/selectors.js';
import type { Topology } from '../../../cluster/topology/topology.js';
import type { FaultStep, Scenario } from '../schema.js';
import { isFault, isHealOf, stepsByTarget, type NumberedFault } from '../steps.js';
import type { Issue, StackContext } from './issue.js';
import { roleOf } from './targets.js';
import type { Hold } from '../../steps/fields.js';
import { stepTraits } from '../../steps/registry.js';

/** Waits that would end only at their deadline, since a fault in force keeps the cluster from what they want. */
export function waitIssues({ steps }: Scenario, { topology }: StackContext): Issue[] {
  let open: NumberedFault[] = [];
  return stepsByTarget(steps).flatMap((numbered) => {
    const { step, path } = numbered;
    open = open.filter((fault) => !isHealOf(step, fault.step.id));
    if (isFault(numbered)) open = [...open, numbered];
    const { hold } = stepTraits(step);
    if (!hold) return [];
    const [first] = open.flatMap(({ step: fault, index }, place) => {
      const since = open.slice(place + 1).map((later) => later.step);
      const why = whyInVain(hold.until, fault, since, topology);
      return why === null ? [] : [{ why, index }];
    });
    if (!first) return [];
    const wanted = `a heal of step ${first.index + 1} before ${String(hold.until)}`;
    const message = `expected ${wanted}, since ${first.why}, got none`;
    return [{ path: [...path, hold.key], message }];
  });
}

/** Why a wait cannot end while this fault is in force; null: it can. `since`: the faults after it. */
function whyInVain(wait: Hold, fault: FaultStep, since: readonly FaultStep[], topology: Topology): string | null {
  const { container, stopsFailover } = traitsOf(fault);
  const isAway = container === 'ended' || container === 'frozen';
  const role = isSelector(fault.target) ? fault.target : null;
  switch (wait) {
    case 'until-recovered':
      return isAway && roleOf(fault.target, topology) === 'patroni' ? 'it waits for every node' : null;
    case 'until-failover':
      if (isAway && (role === 'dcs-majority' || role === 'all-dcs'))
        return 'no node can take the leader key without a majority of the DCS';
      if (stopsFailover && roleOf(fault.target, topology) !== 'patroni') return 'the DCS takes no new leader key';
      return stopsFailover && !since.some(asksForLeader) ? 'Patroni fails over to no node in maintenance mode' : null;
    default:
      return null;
  }
}

/** Whether a step asks for another leader, which works in maintenance mode, too. */
function asksForLeader(step: FaultStep): boolean {
  return traitsOf(step).failureMode({ failsafeMode: false, primaryStartTimeoutMs: 0 }) === 'switchover';
}
