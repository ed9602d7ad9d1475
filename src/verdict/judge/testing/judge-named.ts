import type { HistoryEvent } from '../../../history/events.js';
import { upgradeNamesInEvents } from '../../../history/upgrade-names.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import type { RunResult } from '../../explain/run-result.js';
import { judge } from '../judge.js';

/** Judges a hand-made history, which has patroni1 and so on, as if the members of the scenario's stack had made it. */
export function judgeNamed(scenario: Scenario, events: readonly HistoryEvent[]): RunResult {
  return judge(scenario, upgradeNamesInEvents([...events], scenario.stack.nodeNames));
}
