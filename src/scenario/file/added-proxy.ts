import type { Change } from '../../cluster/topology/changes.js';
import { wayOf } from '../../cluster/topology/programs/way.js';
import type { Scenario } from './schema.js';

type Stack = Scenario['stack'];

const ADDED_PROXY = 'added-proxy';
/** The name of the route through it. */
export const ADDED_ROUTE = 'haproxy';

/** It follows a new leader within a second, so that it adds little to an outage. */
const QUICK_CHECKS = {
  haproxyInter: '1s',
  haproxyFastinter: '1s',
  haproxyDowninter: '1s',
  haproxyRwRise: 1,
  haproxyRoRise: 1,
  haproxyTimeoutCheck: '5s',
} as const;

const CHANGE: Change = {
  at: 'not known',
  was: 'client route',
  why: "assumed: an HAProxy of patroni-chaos, since some drivers cannot read a list of hosts; your own haproxy.cfg replaces it, and --routes libpq takes libpq's list of all nodes",
  kind: 'default',
  name: ADDED_PROXY,
};

/**
 * Gives a twin without any proxy our own HAProxy. Its only route would be a list of all nodes, which node-postgres and
 * other drivers cannot read. Any other stack is returned as it is.
 */
export function addProxy(stack: Stack): Stack {
  const { proxies, movers, poolers } = wayOf(stack);
  if (!stack.programs || proxies.length + movers.length + poolers.length > 0) return stack;
  return {
    ...stack,
    programs: [...stack.programs, { program: 'haproxy', host: 'proxy1' }],
    settings: { ...QUICK_CHECKS, ...stack.settings },
    changes: [...(stack.changes ?? []).filter(({ was }) => was !== CHANGE.was), CHANGE],
  };
}

export function hasAddedProxy({
  changes = [],
}: {
  changes?: readonly Pick<Change, 'at' | 'name'>[] | undefined;
}): boolean {
  return changes.some(({ name }) => name === ADDED_PROXY);
}
