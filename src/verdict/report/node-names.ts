import { formatNodeNames, showNodesInData, type NodeNames } from '../../core/node-names.js';
import type { HistoryEvent } from '../../history/events.js';
import type { RunResult } from '../explain/run-result.js';

/** These come from the user's files, options and tests, or have the user's names already. */
const OF_USER: ReadonlySet<string> = new Set<keyof RunResult | 'mistake'>([
  'mistake',
  'questions',
  'laterQuestions',
  'notTested',
  'seen',
  'accepted',
  'changes',
  'understood',
  'userOptions',
  'stackFile',
  'title',
  'headline',
  'testErrors',
]);

/** Returns a copy of a result to show, in which every node has the user's name. Such a copy stays as it is. */
export function renameNodes(judged: RunResult): RunResult {
  const { nodeNames, ...result } = judged;
  if (!nodeNames) return judged;
  // The fix of a mistake was written for the user's files too.
  const isKept = (key: string, parent: object): boolean => OF_USER.has(key) || (key === 'fixes' && 'mistake' in parent);
  return { ...showNodesInData(result, nodeNames, isKept), shownNames: nodeNames };
}

/** Returns the events that go with such a copy. */
export function renameNodesInEvents(events: readonly HistoryEvent[], names: NodeNames): readonly HistoryEvent[] {
  if (!names) return events;
  return events.map((event) => {
    // These are nearly all events of a history.
    if (event.kind === 'write' || event.kind === 'read')
      return event.node === undefined ? event : { ...event, node: names[event.node] ?? event.node };
    return event.kind === 'test-failed' ? event : showNodesInData(event, names);
  });
}

/** The path of a node's log in the run directory, by the name that a shown result has for the node. */
export function locateLog({ shownNames = {} }: Pick<RunResult, 'shownNames'>, node: string): string {
  return `logs/${Object.keys(shownNames).find((own) => shownNames[own] === node) ?? node}.log`;
}

/** Tells which node is which, for the files of a run that keep its own names. */
export function describeNodeNames({ shownNames }: RunResult): string | undefined {
  return shownNames && `In the log files and the history, ${formatNodeNames(shownNames)}.`;
}
