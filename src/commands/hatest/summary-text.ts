import { formatDuration } from '../../core/units.js';
import { alignedLines, clip } from '../../verdict/report/terminal/text.js';
import type { NodeAnswer } from './attempt.js';
import { describeError, formatHosts, nameNode, toTheSecond } from './describe-answer.js';
import { describeOmitted, fitScreen, pickLongest, WIDTH } from './one-screen.js';
import { SHOWN_RANGES, type HatestSummary, type OutageSummary } from './summary.js';
import { plural } from '../../core/units.js';

const SHOWN_ERRORS = 3;
const SHOWN_NODES = 4;
/** Two of them fit a row of the outages. */
const LONGEST_NODE = 22;

/** Formats the summary as plain lines, for one screen. */
export function summaryText(summary: HatestSummary): string {
  const { attempts, latencyMs, outages, target, durationMs, rate } = summary;
  const what = target.readOnly ? 'reads' : 'writes';
  const latency = latencyMs
    ? [
        `half answered within ${formatDuration(latencyMs.p50)}, 99 % within ` +
          `${formatDuration(latencyMs.p99)}, all within ${formatDuration(latencyMs.max)}`,
      ]
    : [];
  return fitScreen(outages.length, (shown) => [
    `${formatHosts(target.hosts ?? [target])} ${target.database} as ${target.user}: ` +
      `${formatDuration(durationMs)}, ${rate} ${what}/s`,
    `${attempts.attempted} ${what}: ${attempts.ok} ok, ${attempts.rejected} rejected, ${attempts.indeterminate} ` +
      'indeterminate',
    ...latency,
    ...answeredLines(summary),
    '',
    ...outageLines(outages, shown),
    ...errorLines(summary),
    ...writeLines(summary),
    ...freshnessLines(summary),
    ...describeLateness(summary),
    '',
    verdictLine(summary),
  ]);
}

export function describeLateness({ harnessLateMs, rate }: HatestSummary): string[] {
  if (harnessLateMs <= 1000 / rate) return [];
  return [`This program itself was up to ${formatDuration(harnessLateMs)} late: the machine was busy.`];
}

function outageLines(outages: readonly OutageSummary[], shown: number): string[] {
  if (outages.length === 0) return ['No outage.'];
  const total = outages.reduce((sum, { durationMs }) => sum + durationMs, 0);
  const head = outages.length === 1 ? 'One outage:' : `${outages.length} outages, ${formatDuration(total)} in all:`;
  const rows = pickLongest(outages, shown, ({ durationMs }) => durationMs).map((outage) => [
    toTheSecond(Date.parse(outage.from)),
    formatDuration(outage.durationMs),
    outage.durationMs - outage.uncertaintyMs >= 1 ? formatDuration(outage.durationMs - outage.uncertaintyMs) : '',
    formatNode(outage.before),
    outage.ended ? formatNode(outage.after) : 'not over at the end',
  ]);
  const table = alignedLines([['began', 'lasted', 'at least', 'before', 'after'], ...rows]);
  return [head, ...table.map((line) => `  ${line}`), ...describeOmitted(outages.length - shown)];
}

/** `pg1 (TL 2)`, with the timeline of a primary. */
export function formatNode(answer: NodeAnswer | null): string {
  if (!answer) return 'none';
  const timeline = answer.timeline === undefined ? '' : ` (TL ${answer.timeline})`;
  return clip(nameNode(answer), LONGEST_NODE - timeline.length) + timeline;
}

function errorLines({ failuresOutsideOutages, errors, outages }: HatestSummary): string[] {
  if (errors.length === 0) return outages.length > 0 ? ['No error: the attempts hung.'] : [];
  const outside =
    failuresOutsideOutages > 0 ? ` (${plural(failuresOutsideOutages, 'attempt')} failed outside of outages)` : '';
  const which = errors.length > SHOWN_ERRORS ? `The commonest of ${errors.length} kinds of error` : 'Errors';
  return [`${which}${outside}:`, ...errors.slice(0, SHOWN_ERRORS).map((one) => clip(`  ${describeError(one)}`, WIDTH))];
}

function writeLines(summary: HatestSummary): string[] {
  const { writes, verdict } = summary;
  if (!writes) return [];
  const { acknowledged, lost, indeterminate, recovered, readBackFrom, readBackFailure } = writes;
  const source = readBackFrom ? ` Read back from ${nameNode(readBackFrom)}.` : '';
  const fate = recovered === null ? 'their outcome is unknown' : `${recovered} of them were applied`;
  return [
    '',
    `Acknowledged ${acknowledged} writes; lost ${lost ?? 'unknown'}.${source}`,
    ...(indeterminate > 0 ? [`In doubt (sent, and not acknowledged for certain): ${indeterminate}; ${fate}.`] : []),
    ...listHarms(summary),
    ...(verdict === 'fail' && readBackFailure !== null ? [`Not read back: ${readBackFailure}`] : []),
    ...describeTable(summary),
  ];
}

/** What has happened to writes, beyond their counts. */
export function listHarms({ writes, run }: HatestSummary): string[] {
  if (!writes) return [];
  const lines: string[] = [];
  if (writes.lostNumbers.length > 0) {
    const ranges = writes.lostNumbers.map(([first, last]) => (first === last ? `${first}` : `${first}–${last}`));
    const more = ranges.length < SHOWN_RANGES ? '' : ' …';
    lines.push(`Lost: seq ${ranges.join(', ')}${more} of run ${run}`);
  }
  if ((writes.unexpected ?? 0) + (writes.duplicated ?? 0) > 0) {
    lines.push(`Unexpected rows: ${writes.unexpected ?? 0}; rows there more than once: ${writes.duplicated ?? 0}.`);
  }
  if (writes.acknowledgedLocallyOnly > 0) {
    lines.push(`${writes.acknowledgedLocallyOnly} were acknowledged without the synchronous standby.`);
  }
  if (writes.answeredByReadOnlyNode > 0) lines.push(`${writes.answeredByReadOnlyNode} were sent to read-only nodes.`);
  return lines;
}

export function describeTable({ writes, table }: HatestSummary): string[] {
  if (!writes || !table) return [];
  if (table.dropped.length > 0) return [`Dropped ${table.dropped.join(' and ')}.`];
  return writes.acknowledged + writes.indeterminate > 0
    ? [`The rows are in ${table.name}; --drop removes it at the end.`]
    : [];
}

export function freshnessLines({ freshness }: HatestSummary): string[] {
  if (!freshness) return [];
  const { maxReplayLagMs, maxNewestRowMs, readsWithoutReceiver } = freshness;
  return [
    maxReplayLagMs === null ? 'No replica answered.' : `Replay lag at most ${formatDuration(maxReplayLagMs)}.`,
    ...(maxNewestRowMs === null
      ? []
      : [`The newest row of a writing hatest was at most ${formatDuration(maxNewestRowMs)} old.`]),
    ...(readsWithoutReceiver === 0
      ? []
      : [`${readsWithoutReceiver} reads were answered by a replica without a walreceiver.`]),
  ];
}

function answeredLines({ answered }: HatestSummary): string[] {
  const nodes = [
    ...Map.groupBy(answered, ({ answer }) => `${nameNode(answer)} (${answer.inRecovery ? 'replica' : 'primary'})`),
  ].map(([node, same]) => `${node} ${same.reduce((sum, { count }) => sum + count, 0)}`);
  const more = nodes.length > SHOWN_NODES ? `, and ${nodes.length - SHOWN_NODES} more` : '';
  return nodes.length > 0 ? [`answers by node: ${nodes.slice(0, SHOWN_NODES).join(', ')}${more}`] : [];
}

function verdictLine({ verdict, cause, target }: HatestSummary): string {
  if (verdict === 'pass') return target.readOnly ? 'PASS' : 'PASS: nothing that was acknowledged is missing.';
  return `${verdict.toUpperCase()}: ${cause ?? ''}`;
}
