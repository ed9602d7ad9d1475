import { NO_CONSENT } from '../../targets/place.js';

/** Gives a stored request today's shape. Earlier releases stored --allow-faults, which each command must give anew. */
export function upgradeRequest(stored: object): object {
  return Object.fromEntries(Object.entries(stored).filter(([name]) => !(name in NO_CONSENT)));
}
