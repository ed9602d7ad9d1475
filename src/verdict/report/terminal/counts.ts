import { describeConnections } from '../connections.js';
import type { RunResult } from '../../judge/run-result.js';
import {
  count,
  describeMachine,
  duration,
  formatLeaders,
  formatCancelled,
  formatCount,
  describeRejoin,
  describeSplitBrain,
  formatTimelines,
  isLedgerOpen,
} from '../format.js';
import { alignedLines, columns, labelled, LABEL_WIDTH, type Colors } from './text.js';

/** The numbers of writes, reads and roles. */
export function countLines(result: RunResult, width: number, c: Colors): string[] {
  return [
    ...writeTable(result, width, c),
    ...facts(result).flatMap(([name, text]) => labelled(name, text, width, c.dim)),
  ];
}

/** The ledger: writes attempted, answered and found at the end. */
function writeTable(result: RunResult, width: number, c: Colors): string[] {
  const { writes } = result;
  const atEnd = (value: number) => (isLedgerOpen(result) ? 'unknown' : count(value));
  const bad = (value: number) => (value > 0 ? c.red(count(value)) : atEnd(value));
  const lines = alignedLines([
    [
      c.dim('writes'.padEnd(LABEL_WIDTH - 2)),
      'attempted',
      count(writes.attempted),
      'acknowledged',
      count(writes.acknowledged),
      'rejected',
      count(writes.rejected),
    ],
    ['', 'indeterminate', count(writes.indeterminate), 'recovered', atEnd(writes.recovered), 'lost', bad(writes.lost)],
    ['', 'unexpected', bad(writes.unexpected), 'duplicated', bad(writes.duplicated), '', ''],
  ]).map((line) => `  ${line}`);
  const plain =
    `attempted ${count(writes.attempted)}, acknowledged ${count(writes.acknowledged)}, rejected ` +
    `${count(writes.rejected)}, indeterminate ${count(writes.indeterminate)}, recovered ` +
    `${atEnd(writes.recovered)}, lost ${atEnd(writes.lost)}, unexpected ${atEnd(writes.unexpected)}, duplicated ` +
    atEnd(writes.duplicated);
  return lines.every((line) => columns(line) <= width) ? lines : labelled('writes', plain, width, c.dim);
}

function facts(result: RunResult): [string, string][] {
  const { reads, misroutes, harness } = result;
  const machine = describeMachine(result);
  const by = Object.entries(reads.byNode).map(([node, n]) => `${node} ${count(n)}`);
  const staleness = reads.maxStalenessMs === null ? '' : `, at most ${duration(reads.maxStalenessMs)} stale`;
  return [
    ...(result.writes.cancelled
      ? [['cancelled', formatCancelled(result.writes.cancelled)] satisfies [string, string]]
      : []),
    [
      'reads',
      `${count(reads.succeeded)} of ${count(reads.attempted)} ` +
        `answered${by.length > 0 ? ` (${by.join(', ')})` : ''}${staleness}`,
    ],
    ['leader', `${formatLeaders(result)}, timeline ${formatTimelines(result)}`],
    ['rejoin', describeRejoin(result)],
    ['split-brain', describeSplitBrain(result)],
    [
      'misroutes',
      `${formatCount(misroutes.writeSessionsOnReplica, 'write')} on a replica, ` +
        `${formatCount(misroutes.readSessionsOnPrimary, 'read')} on the primary`,
    ],
    [
      'harness',
      `at most ${duration(harness.maxLoopDelayMs)} late, ${formatCount(harness.gaps, 'gap')} in what was ` +
        `observed, ${formatCount(harness.skippedAttempts, 'attempt')} not made`,
    ],
    ...(harness.connections ? ([['connections', describeConnections(harness)]] as [string, string][]) : []),
    ...(machine === '' ? [] : [['machine', machine] satisfies [string, string]]),
  ];
}
