import { isDemand, type Bounds } from './limit.js';
import type { Expect } from '../../model/limit.js';

/** What is left of a built-in scenario's figures when the user asks the question. */

/** A count above 0 was chosen for our stack, while 0 holds everywhere. */
export function allowAnyCount(key: 'misroutes' | 'readsOnPrimary'): (expect: Expect) => Bounds | false {
  return (expect) => !isDemand(expect[key]) && expect[key].value > 0 && { [key]: '>= 0' };
}

export function isShownToFail({ recovers, outage }: NonNullable<Expect['clients']>[string]): boolean {
  return recovers === false || isDemand(outage);
}

/** Some drivers of a scenario lack their timeouts on purpose. Only the others have to recover. */
export function excuseClients({ clients = {} }: Expect): Bounds {
  const excused = Object.entries(clients).filter(([, one]) => isShownToFail(one) || one.recovers === 'any');
  return { clients: Object.fromEntries(excused.map(([name]) => [name, { recovers: 'any' as const }])) };
}
