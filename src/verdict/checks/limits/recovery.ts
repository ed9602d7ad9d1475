import { findReadRouter } from '../../../cluster/components/router-models.js';
import { isDcs } from '../../../cluster/components/dcs-models.js';
import { Comparison } from '../../../core/comparison.js';
import { formatBound } from '../../../core/units.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import { configurationOfRun, writtenIn } from '../../measure/cluster/configuration.js';
import type { Facts } from '../../measure/events/facts.js';
import { injectionsOf } from '../../measure/events/injections.js';
import { routeOf } from '../../../history/route.js';
import { predictRoutingMs } from '../../model/predictions.js';
import { hasReadRoute } from '../../measure/reads/reads.js';
import type { Replacement } from './limit.js';

/** Replaces a built-in scenario's limits on reads and on the old leader by what another configuration promises. */

export const ANY_RETURN = { means: 'any', within: '10min' } as const;

/** Checks that a replica passes only in one role of synchronous replication. A failover deals those roles anew. */
const BY_SYNC_ROLE = /sync|quorum/;

/** A route for reads promises that they go on while one of its replicas is left. */
export function predictReadOutage(scenario: Scenario, facts: Facts): Replacement | undefined {
  const { readOutage } = scenario.expect;
  if (!(readOutage instanceof Comparison)) return undefined;
  const { config, start, leaderKeys, reads } = facts;
  const allowAny = (why: string): Replacement => ({ bounds: { readOutage: 'any' }, origin: 'prediction', why });
  const configuration = configurationOfRun({ facts, scenario });
  const injections = injectionsOf(facts.faults, scenario);
  const isOfDcs = ({ node }: { node: string }): boolean =>
    start?.nodes.some(({ name, role }) => name === node && isDcs(role)) ?? false;
  const beyondDcs = injections.filter((one) => !isOfDcs(one));
  if (!config || !configuration || !readOutage.holds(0) || beyondDcs.some(({ target }) => target !== 'leader'))
    return allowAny('The figure for reads was written for our test cluster');
  if (!hasReadRoute(facts)) return allowAny('Your reads go to the leader, so they are down whenever writes are');

  const router = findReadRouter(config);
  const { text: check, replicasOnly } = router.readPolicy(config);
  const gone = new Set([
    ...beyondDcs.map(({ node }) => node),
    ...(replicasOnly ? leaderKeys.flatMap(({ holder }) => holder ?? []) : []),
  ]);
  const hasReplicaLeft = reads.some(({ inRecovery, node }) => inRecovery && node !== undefined && !gone.has(node));
  if (!hasReplicaLeft || (beyondDcs.length > 0 && BY_SYNC_ROLE.test(check)))
    return allowAny('Your route for reads has no replica that this failure leaves to it');

  // Readers may have been on the leader, or behind a proxy on its host, and then wait as writers do.
  const mayUseLostHost = replicasOnly ? beyondDcs.some(({ beside }) => beside !== undefined) : beyondDcs.length > 0;
  const route = routeOf(config);
  const configOfReads = { ...config, route: { ...route, router: route.readRouter ?? route.router } };
  const checksMs = router.noticeMs(config) + predictRoutingMs(configOfReads);
  const limitMs = mayUseLostHost ? Math.max(checksMs, configuration.promisedMs ?? Infinity) : checksMs;
  const why = `Your route for reads keeps a replica, and may need ${formatBound(limitMs)} to lead there`;
  return { bounds: { readOutage: `< ${Math.ceil(limitMs / 1000)}s` }, origin: 'prediction', why };
}

/** use_pg_rewind promises that a diverged node comes back without a new copy of its data. */
export function predictRejoin(
  { expect: { rejoin }, stack }: Scenario,
  { patroniNodes, config }: Facts,
): Replacement | undefined {
  if (rejoin === undefined) return undefined;
  const asksForRewind = typeof rejoin === 'object' && rejoin.means === 'rewind' && !rejoin.notBefore;
  if (asksForRewind && writtenIn(stack, patroniNodes, config?.patroni.ttlMs ?? 0).rewind === 'rewinds') {
    const why = 'use_pg_rewind is on, so the old leader needs no new copy of the data';
    return { bounds: { rejoin: { ...ANY_RETURN, means: ['restart', 'rewind'] } }, origin: 'prediction', why };
  }
  const why = 'The figures of the scenario were written for our test cluster';
  return { bounds: { rejoin: ANY_RETURN }, origin: 'prediction', why };
}
