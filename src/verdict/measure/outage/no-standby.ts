import type { Analysis } from '../analysis.js';
import { configurationOfRun } from '../cluster/configuration.js';
import { needsStandby } from '../../hazards/promises.js';
import { lastingObstacleOf } from '../rejoin/stuck-node.js';

export const NO_STANDBY = 'no standby can follow the leader, and with synchronous_mode_strict commits wait for one';

/** Whether writes stayed down in strict synchronous mode while every member but the leader was stuck. */
export function lacksStandby(analysis: Analysis): boolean {
  const { facts, leadership, outage } = analysis;
  if (!outage.neverEnded || leadership.after === null) return false;
  const configuration = configurationOfRun(analysis);
  if (!configuration || !needsStandby(configuration)) return false;
  const others = facts.patroniNodes.filter((node) => node !== leadership.after);
  const failing = analysis.nodeErrors.filter(({ failedTo }) => failedTo === 'stream').map(({ node }) => node);
  return others.length > 0 && others.every((node) => failing.includes(node) || lastingObstacleOf(facts, node));
}
