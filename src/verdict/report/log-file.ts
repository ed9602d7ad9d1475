import type { RunResult } from '../explain/run-result.js';

/** Returns the path of a node's log in the run directory. */
export function locateLog({ logFiles = {} }: Pick<RunResult, 'logFiles'>, node: string): string {
  return (Object.hasOwn(logFiles, node) && logFiles[node]) || `logs/${node}.log`;
}
