import type { RunResult } from '../explain/run-result.js';

/** A run knows its nodes as patroni1, patroni2 and so on. Its result is shown with the user's names for them. */

/** The name of a node, unless it is part of a path or of a longer name. */
const NODE = /(?<![\w/.-])patroni\d(?![\w/]|[.-]\w)/g;

/** These come from the user's files and options, and so have the user's names already, which may be like ours. */
const OF_USER: ReadonlySet<string> = new Set<keyof RunResult | 'mistake'>([
  'mistake',
  'questions',
  'laterQuestions',
  'notTested',
  'seen',
  'accepted',
  'changes',
  'userOptions',
  'stackFile',
  'nodeNames',
]);

/** Returns a copy of a result to show, in which every node has the user's name. */
export function renameNodes(result: RunResult): RunResult {
  const { nodeNames } = result;
  if (!nodeNames) return result;
  const renameText = (text: string): string => text.replaceAll(NODE, (own) => nodeNames[own] ?? own);
  const rename = (value: unknown): unknown => {
    if (typeof value === 'string') return renameText(value);
    if (Array.isArray(value)) return value.map(rename);
    if (typeof value !== 'object' || value === null) return value;
    // The fix of a mistake was written for the user's files too.
    const isKept = (key: string): boolean => OF_USER.has(key) || (key === 'fixes' && 'mistake' in value);
    return Object.fromEntries(
      Object.entries(value).map(([key, one]) => [renameText(key), isKept(key) ? one : rename(one)]),
    );
  };
  return rename(result) as RunResult;
}

/** Tells which node is which, for the parts of a report and the files of a run that keep its own names. */
export function describeNodeNames({ nodeNames }: RunResult): string | undefined {
  const pairs = Object.entries(nodeNames ?? {}).map(([own, name]) => `${name} is ${own}`);
  return pairs.length > 0 ? `In the details and the logs, ${pairs.join(', ')}.` : undefined;
}
