import { passedBy } from '../../cluster/components/haproxy/health-check.js';
import { getProcedure } from '../../cluster/procedures/registry.js';
import { setCheck } from '../../cluster/source/edit.js';
import type { FixAdvice } from '../../scenario/file/files-say.js';
import type { Analysis } from '../measure/analysis.js';
import { checkFix } from './check-fix.js';

/** A write this close to a moment shows that the leader worked then. */
const NEAR_MS = 1000;

/** Returns the fix for a read outage in which HAProxy had no replica, while the leader worked. */
export function findReadFix({ facts, scenario, readOutage: { main } }: Analysis): FixAdvice | undefined {
  const check = facts.config?.haproxy?.roCheck;
  if (!main || check === undefined || passedBy(check) !== 'replicas') return undefined;
  const middleMs = (main.fromMs + main.toMs) / 2;
  const changes = facts.proxyServers.filter(({ backend, t }) => backend === 'postgres_ro' && t <= middleMs);
  const isAnyUp = [...new Map(changes.map(({ server, up }) => [server, up])).values()].includes(true);
  if (changes.length === 0 || isAnyUp || !facts.acks.some(({ t }) => Math.abs(t - middleMs) < NEAR_MS))
    return undefined;
  // The parameters, such as a limit of the lag, go on holding for the replicas.
  const [query = ''] = /\?\S*/.exec(check) ?? [];
  const { needs, costs } = getProcedure('reads-on-leader');
  const draft = { edits: [setCheck('read', check, `/read-only${query}`)] };
  const { isNeeded, edits, notes } = checkFix(draft, scenario.filesSay?.differences);
  if (!isNeeded) return { changes: notes };
  return {
    changes: [
      `So that the leader takes reads while no replica can, let the port for reads check \`/read-only${query}\`.`,
    ],
    edits,
    checkFirst: [needs],
    cost: costs,
    needsEdit: true,
    manual: 'docs/reference/rules.md#single-read-replica',
  };
}
