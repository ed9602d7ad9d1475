import type { Scenario } from '../../../scenario/file/schema.js';
import { indexFacts } from '../../measure/events/facts.js';
import { applyLimits } from '../../checks/limits/apply-limits.js';
import { listLimits } from '../../checks/limits/list-limits.js';
import { leaderKill } from './cases.js';

const events = leaderKill().events();

/** The scenario with the limits that the checks apply. */
export function inForce(scenario: Scenario): Scenario {
  return applyLimits(scenario, listLimits(scenario, indexFacts(events, scenario.load))).scenario;
}
