import { Comparison } from '../../../core/comparison.js';
import { Duration } from '../../../core/duration.js';
import { formatBound } from '../../../core/units.js';
import type { Departure } from '../../../scenario/file/built-in-schema.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import { listFaults } from '../../../scenario/file/steps.js';
import { configurationOfRun } from '../../measure/cluster/configuration.js';
import { whyPostgresEnds } from '../../measure/cluster/supervisor.js';
import type { Facts } from '../../measure/events/facts.js';
import { injectionsOf } from '../../measure/events/injections.js';
import { predictRoutingMs } from '../../model/predictions.js';
import type { Replacement } from './limit.js';

/** The limits of a built-in scenario that follow from another configuration. */

/** Returns the departures that were known before the run, and the one that only the run shows. */
export function listAllDepartures(scenario: Scenario, facts: Facts): Departure[] {
  const ofLeader = injectionsOf(facts.faults, scenario).filter(({ target }) => target === 'leader');
  const ends = ofLeader.map((one) => whyPostgresEnds(facts, one)).find(Boolean);
  const known = scenario.departures ?? [];
  if (ends === undefined) return known;
  // Patroni promotes the node again if it is back before its key has expired.
  const why = `${ends}, so PostgreSQL crashes with it, and any node may be the leader afterwards`;
  return [...known, { kind: 'leader', why }];
}

/** Replaces our own figure for the outage by the longest that the settings in force explain. */
export function predictOutage(scenario: Scenario, facts: Facts): Replacement | undefined {
  const { writeOutage, readOnly } = scenario.expect;
  const configuration = configurationOfRun({ facts, scenario });
  const isOurFigure = writeOutage instanceof Comparison && writeOutage.holds(0);
  if (!isOurFigure || !configuration || !facts.config) return undefined;
  // The route may have given up a server that comes back.
  let limitMs = (configuration.promisedMs ?? Infinity) + predictRoutingMs(facts.config, 'crash-in-place');
  // An outage may go on for as long as a fault that Patroni does not replace a node for.
  const replacedAfterMs = readOnly === 'everywhere' ? Infinity : configuration.patroni.ttlMs;
  for (const { hold } of listFaults(scenario.steps))
    if (hold instanceof Duration && hold.ms < replacedAfterMs) limitMs += hold.ms;
  const why = `With your timers and your route, this failure may cost ${formatBound(limitMs)}`;
  return { bounds: { writeOutage: `< ${Math.ceil(limitMs / 1000)}s` }, origin: 'prediction', why };
}
