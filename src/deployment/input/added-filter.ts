import { freezingPortsOf, UNFREEZING_FILTER } from '../../cluster/components/haproxy/freezing.js';
import { presenceIn } from '../../cluster/components/known-bugs/bug.js';
import { FROZEN_CONNECTIONS } from '../../cluster/components/known-bugs/table.js';
import type { Input } from './input.js';

/** The one repair that a twin makes to the user's haproxy.cfg. Naming the release ends it (`settingsForRelease`). */

/** Returns a port on which the twin's filter hides a bug that the user's HAProxy may have. */
export function findFilteredPort({ stack, running, imported }: Input): 'write' | 'read' | undefined {
  // A stack file keeps a named release only as that of its twin.
  const isKnown = running?.haproxy !== undefined && presenceIn(FROZEN_CONNECTIONS, running.haproxy) !== 'unestablished';
  const isNamed = isKnown || (!imported && stack.versions?.['haproxy'] !== undefined);
  if (isNamed || stack.project || stack.settings.haproxyWorkaround === false) return undefined;
  return freezingPortsOf(stack.haproxy, undefined)[0];
}

/** `step` names the release, as an imperative in lower case. */
export function describeAddedFilter(step: string): string {
  return `HAProxy 2.8 to 3.1 can freeze new connections with shutdown-sessions, which the test cluster prevents with \`filter ${UNFREEZING_FILTER}\`. To test your release, ${step}.`;
}
