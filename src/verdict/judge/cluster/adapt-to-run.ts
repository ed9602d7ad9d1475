import { isDcs } from '../../../cluster/components/dcs-models.js';
import { routerModelOf } from '../../../cluster/components/router-models.js';
import { Comparison } from '../../../core/comparison.js';
import { formatBound } from '../../../core/units.js';
import type { EffectiveConfig } from '../../../history/events.js';
import { EVERYONE } from '../../../scenario/faults/target-schema.js';
import { expectInstead, LOSS_BY_MODE } from '../../../scenario/file/adaptation.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import type { Facts } from '../events/facts.js';
import { injectionsOf, type Injection } from '../events/injections.js';
import { failoverLimitMs } from '../outage/promised-outage.js';
import { configurationOfRun } from './configuration.js';
import { whyPostgresEnds } from './supervisor.js';

/** The least ttl. An outage that may be this long was written to contain the expiry of a key. */
const EXPIRY_MS = 20_000;

/**
 * A built-in scenario on a user's cluster, fitted to what only the run tells: the route, and how Patroni is supervised.
 * The rest was done before the run (scenario/file/adapt.ts). Any other scenario is returned as it is.
 */
export function adaptToRun(written: Scenario, facts: Facts): Scenario {
  const { config } = facts;
  const configuration = written.isBuiltIn && configurationOfRun({ facts, scenario: written });
  if (!config || !configuration) return written;
  const scenario = { ...written };
  const injections = injectionsOf(facts.faults, written);
  const { writeOutage: limit } = written.expect;
  const ofLeader = injections.filter(({ target }) => target === 'leader');
  const ends = ofLeader.map((one) => whyPostgresEnds(facts, one)).find(Boolean);
  const failoverMs = failoverLimitMs(configuration);
  if (ends !== undefined) {
    // Patroni promotes the node again if it is back before its key has expired.
    expectInstead(scenario, `${ends}, so PostgreSQL crashes with it, and any node may be the leader afterwards`, {
      ...{ leader: 'any', timeline: 'any', lostWrites: LOSS_BY_MODE },
      ...(limit instanceof Comparison && { writeOutage: below(failoverMs + restartRoutingMs(config)) }),
    });
    delete scenario.act;
  } else if (limit instanceof Comparison && limit.value >= EXPIRY_MS) {
    const why = `With your timers and your route, a failover may take ${formatBound(failoverMs)}`;
    expectInstead(scenario, why, { writeOutage: below(Math.max(limit.value, failoverMs)) });
  } else if (limit instanceof Comparison && injections.some((one) => touchesRoute(one, facts))) {
    const moreMs = config.patroni.loopWaitMs + restartRoutingMs(config);
    const why = `loop_wait and your route may add ${formatBound(moreMs)} until writes reach a node again`;
    expectInstead(scenario, why, { writeOutage: below(limit.value + moreMs) });
  }
  return scenario;
}

function below(ms: number): string {
  return `< ${Math.ceil(ms / 1000)}s`;
}

/** How long the route takes to lead to a server again that it has given up. */
function restartRoutingMs(config: EffectiveConfig): number {
  const router = routerModelOf(config);
  return router.routing(config).maxMs + router.attempt(config, 'crash-in-place').maxMs;
}

/** The route does not notice a fault on the DCS, nor a cut from it, unless the leader gives up. */
function touchesRoute({ node, step }: Injection, { start }: Facts): boolean {
  const isPartialCut = step !== null && 'from' in step && step.from !== EVERYONE;
  return !isPartialCut && !isDcs(start?.nodes.find(({ name }) => name === node)?.role);
}
