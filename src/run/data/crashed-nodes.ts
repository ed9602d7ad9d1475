import { readRecoveryLine, type RecoveryLine } from '../../history/data.js';
import type { HistoryEvent } from '../../history/events.js';

const AFTER_CRASH: readonly RecoveryLine['mark'][] = ['interrupted', 'single-user', 'rewind'];

/** The nodes that have crashed or were rewound since the faults began. */
export function listCrashedNodes(events: readonly HistoryEvent[]): Set<string> {
  // The copies of the bring-up begin with a recovery too.
  const fromMs = events.find((event) => event.kind === 'phase' && event.phase === 'faults')?.t ?? Infinity;
  const nodes = new Set<string>();
  for (const event of events) {
    if (event.t < fromMs) continue;
    if (event.kind === 'container' && event.action === 'die' && event.exitCode !== 0) nodes.add(event.node);
    if (event.kind !== 'recovery-log') continue;
    const line = readRecoveryLine(event.line);
    if (line && AFTER_CRASH.includes(line.mark)) nodes.add(event.node);
  }
  return nodes;
}
