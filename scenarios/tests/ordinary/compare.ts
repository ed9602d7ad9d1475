import type { OutageSummary } from '../../../src/verdict/measure/outage/record.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import type { Probed } from '../support/prober/probe.js';
import { SHORTEST_GAP_MS } from '../support/prober/writer.js';
import type { Cell } from './cell.js';
import { locateLine } from './files.js';

const AGREEMENT_MS = 1000;
/** Only these checks may fail on a sound set-up, even where its writes miss the limit. */
const CHECKS_OF_RTO = ['write-outage', 'hung-sessions', 'never-answered', 'routes', 'configuration'];

const formatSeconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** Lists everything in which a result and its printed text differ from the table or from the prober. */
export function listDifferences(cell: Cell, result: RunResult, text: string, probed: Probed['outages']): string[] {
  const outages = result.outages.filter(({ kind, sender }) => kind === 'route' && sender === result.route?.name);
  return [
    ...(result.verdict === cell.verdict ? [] : [`the verdict is ${result.verdict}, not ${cell.verdict}`]),
    ...(result.route?.router === cell.router ? [] : [`the router is ${result.route?.router}, not ${cell.router}`]),
    ...listFalseAlarms(cell, result),
    ...compareLine(cell, text),
    ...compareWithRange(cell, outages),
    ...compareWithProber(outages, probed),
  ];
}

function listFalseAlarms({ mistake }: Cell, { checks }: RunResult): string[] {
  return checks
    .filter(({ name, verdict }) => !mistake && verdict === 'fail' && !CHECKS_OF_RTO.includes(name))
    .map(({ name }) => `the check ${name} fails`);
}

function compareLine(cell: Cell, text: string): string[] {
  const places = locateLine(cell);
  const isNamed = places.some((place) => new RegExp(`${place}\\b`).test(text));
  return cell.verdict === 'pass' || isNamed ? [] : [`the result does not name ${places[0]}`];
}

function compareWithRange({ outage: range }: Cell, outages: readonly OutageSummary[]): string[] {
  const [longest] = outages.toSorted((a, b) => b.measuredMs - a.measuredMs);
  const { measuredMs = 0, worstMs = 0, end } = longest ?? {};
  if (typeof range === 'string')
    return end === range ? [] : [`the outage is not ${range} (${end ?? 'it has a length'})`];
  const [least, most] = range;
  return [
    ...(end ? [`the outage has no length (${end})`] : []),
    ...Object.entries({ measured: measuredMs, worst: worstMs })
      .filter(([, ms]) => ms < least * 1000 || ms > most * 1000)
      .map(([name, ms]) => `the ${name} outage of ${formatSeconds(ms)} is not within ${least} s to ${most} s`),
  ];
}

function compareWithProber(all: readonly OutageSummary[], gaps: Probed['outages']): string[] {
  // A moment without writes can lie just before a long outage, and the prober sees one gap for both.
  const outages = all.filter(({ measuredMs }) => measuredMs >= SHORTEST_GAP_MS);
  const overlaps = (outage: OutageSummary, gap: Probed['outages'][number]): boolean =>
    gap.fromMs < outage.toMs && gap.fromMs + gap.lengthMs > outage.fromMs;
  const reported = outages.map((outage) => ({
    reportedMs: outage.measuredMs,
    seenMs: gaps.filter((gap) => overlaps(outage, gap)).reduce((sum, { lengthMs }) => sum + lengthMs, 0),
  }));
  const missed = gaps
    .filter((gap) => !outages.some((outage) => overlaps(outage, gap)))
    .map(({ lengthMs }) => ({ reportedMs: 0, seenMs: lengthMs }));
  return [...reported, ...missed]
    .filter(({ reportedMs, seenMs }) => Math.abs(reportedMs - seenMs) > AGREEMENT_MS)
    .map(({ reportedMs, seenMs }) => `the prober saw ${formatSeconds(seenMs)}, not ${formatSeconds(reportedMs)}`);
}
