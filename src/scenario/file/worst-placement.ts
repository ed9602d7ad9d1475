import { traitsOf } from '../faults/registry.js';
import { hitsSite } from '../faults/target-schema.js';
import type { WantedPlacement } from './placement.js';
import type { FaultStep, Scenario } from './schema.js';
import { isLasting, listWithFullHolds } from './worst-case.js';

/** For each target of a fault, the node beside which the roles do most harm. That of a virtual IP is the leader. */
const PLACES: Readonly<Record<string, WantedPlacement['target']>> = {
  leader: 'leader',
  'vip-holder': 'leader',
  'commit-standby': 'commit-standby',
  'sync-standby': 'commit-standby',
  'remote-replica': 'remote-replica',
};

/**
 * Returns where the DCS's leader has to be, so that the faults do most harm. A host that is lost has it, since its
 * successor lets every lease begin anew. A scenario that takes both leaders away then loses only that one host.
 */
export function findWorstPlacement({ steps }: Scenario): WantedPlacement | undefined {
  const faults = listWithFullHolds(steps).filter((step) => traitsOf(step).takesNodeAway);
  const places = faults.filter(losesHost).flatMap(({ target }) => PLACES[target] ?? []);
  const ofHost = places.find((place) => place === 'leader') ?? places[0];
  // Patroni waits for a silent member until its timeout, and only then asks the others, which elect meanwhile.
  const target = ofHost ?? (faults.some((step) => step.target === 'dcs-leader') ? 'dcs-endpoint' : undefined);
  return target && { target, dcsLeader: 'same-host' };
}

function losesHost(step: FaultStep): boolean {
  return isLasting(step) && (hitsSite(step) || ('wholeHost' in step && step.wholeHost === true));
}
