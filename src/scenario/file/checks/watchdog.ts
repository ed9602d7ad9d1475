import type { Scenario } from '../schema.js';
import type { Issue, StackContext } from './issue.js';
import { settingsAsked } from './settings-asked.js';

/** Patroni does not use a watchdog whose timeout is below loop_wait (patroni/watchdog/base.py). */
export function watchdogIssues(scenario: Scenario, context: StackContext): Issue[] {
  const { watchdog } = scenario.stack;
  if (!watchdog || watchdog.mode !== 'required') return [];
  const { ttl, loopWait } = settingsAsked(scenario, context);
  const timeoutS = watchdog.safetyMargin === -1 ? Math.floor(ttl / 2) : ttl - watchdog.safetyMargin;
  if (timeoutS >= loopWait) return [];
  const message = `expected a safetyMargin from 0 to ${ttl - loopWait} (ttl − loop_wait), got ${watchdog.safetyMargin}: no node could lead`;
  return [{ path: ['stack', 'watchdog'], message }];
}
