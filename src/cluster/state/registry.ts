import type { Impact, Stake, StateKind } from './kind.js';
import { dcs } from './kinds/dcs.js';
import { drift } from './kinds/drift.js';
import { jobs } from './kinds/jobs.js';
import { leader } from './kinds/leader.js';
import { preparedTransactions } from './kinds/prepared-transactions.js';
import { proxy } from './kinds/proxy.js';
import { receivers } from './kinds/receivers.js';
import { replicas } from './kinds/replicas.js';
import { routes } from './kinds/routes.js';
import { schedules } from './kinds/schedules.js';
import { settings } from './kinds/settings.js';
import { slots } from './kinds/slots.js';
import { statistics } from './kinds/statistics.js';
import { subscriptions } from './kinds/subscriptions.js';
import { unlogged } from './kinds/unlogged.js';
import { unread } from './kinds/unread.js';
import type { StateReading } from './reading.js';
import type { Difference } from '../../history/cluster-state.js';
import { mode } from './kinds/mode.js';
import { archive } from './kinds/archive.js';
import { rebuild } from './kinds/rebuild.js';

/** The only list of the kinds of state, in the order in which plans and reports name them. */
const STATE_KINDS: readonly StateKind[] = [
  ...[
    mode,
    routes,
    leader,
    rebuild,
    archive,
    unlogged,
    slots,
    receivers,
    subscriptions,
    schedules,
    settings,
    drift,
    jobs,
  ],
  ...[preparedTransactions, statistics, replicas, dcs, proxy, unread],
];

/** @throws ChaosError with the reason and the remedy, if no scenario can run on a cluster in this state. */
export function refuseState(state: StateReading, cluster: string): void {
  for (const kind of STATE_KINDS) kind.refuse?.(state, cluster);
}

/** All that a scenario with this impact can touch, each once. */
export function stakesIn(state: StateReading, impact: Impact): Stake[] {
  const widened = STATE_KINDS.reduce((sofar, kind) => kind.widen?.(state, sofar) ?? sofar, impact);
  const all = STATE_KINDS.flatMap((kind) => kind.stakes?.(state, widened) ?? []);
  return [...new Map(all.map((stake) => [stake.text, stake])).values()];
}

export function differencesOf(before: StateReading, after: StateReading): Difference[] {
  return STATE_KINDS.flatMap((kind) =>
    (kind.compare?.(before, after) ?? []).map((text) => ({ kind: kind.name, text })),
  );
}
