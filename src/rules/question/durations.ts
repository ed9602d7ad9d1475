import { findReactionMs } from '../../scenario/file/worst-case.js';
import type { Configuration } from '../../verdict/hazards/promises.js';
import { beyondRtoMs } from '../../verdict/checks/limits/objectives.js';
import type { Objectives } from '../rule.js';
import type { Standard } from '../weigh/standard.js';

/** Whatever Patroni does about a fault, it has done by then. An outage begins within ttl, and outlasts the objective. */
export function holdMs({ patroni }: Configuration, objectives: Objectives): number {
  return Math.max(findReactionMs(patroni), patroni.ttlMs + beyondRtoMs(objectives.rtoMs));
}

/** A failover that has not come by then does not come, or misses the RTO anyway. */
export function findFailoverWaitMs({ configuration, objectives }: Standard): number {
  const { failoverMs = 0, patroni } = configuration;
  return Math.max(failoverMs + patroni.loopWaitMs + 10_000, holdMs(configuration, objectives));
}
