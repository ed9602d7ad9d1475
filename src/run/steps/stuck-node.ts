import type { Clock } from '../../core/clock.js';
import type { HistoryEvent } from '../../history/events.js';
import { indexFacts } from '../../verdict/measure/events/facts.js';
import { causesOf } from '../../verdict/measure/failover/command-causes.js';
import { leadershipOf } from '../../verdict/measure/failover/leader.js';
import { rejoinOf } from '../../verdict/measure/rejoin/rejoin.js';
import { staysOut } from '../../verdict/measure/rejoin/stuck-node.js';
import type { Scenario } from '../../scenario/file/schema.js';

/** Each look reads the whole history. */
const EVERY_MS = 1000;

/**
 * Returns a function that names the node of `rejoin: never` or `any` once the judge would agree that it stays out.
 * Until then, and in every other scenario, it returns null, and the run waits for all nodes.
 */
export function followStuckNode(
  scenario: Scenario,
  history: { readonly events: readonly HistoryEvent[] },
  clock: Pick<Clock, 'now'>,
): () => string | null {
  let stuck: string | null = null;
  let lookedMs = Number.NEGATIVE_INFINITY;
  return () => {
    if (typeof scenario.expect.rejoin !== 'string' || clock.now() - lookedMs < EVERY_MS) return stuck;
    lookedMs = clock.now();
    const facts = indexFacts(history.events, scenario.load);
    const injections = causesOf(facts, scenario);
    const rejoin = rejoinOf(facts, injections, leadershipOf(facts, injections), scenario.rounds);
    stuck = staysOut(facts, rejoin) ? rejoin.node : null;
    return stuck;
  };
}
