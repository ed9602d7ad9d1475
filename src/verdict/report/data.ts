import { basename } from 'node:path';
import type { DataResult } from '../judge/rejoin/data.js';
import { formatBytes } from '../judge/events/lsn.js';
import { WORK_LABELS } from '../judge/rejoin/recovery-work.js';
import type { RunResult } from '../judge/run-result.js';
import { duration, formatCount, moment } from './format.js';
import { numbers, soft, type Section } from './document/model.js';
import { paragraph } from './terminal/text.js';

type WithData = Pick<RunResult, 'data'>;

const WORK_NOTE =
  'This work has no upper bound: it grows with the data and the WAL. Predicted bounds include it as measured here.';

const size = (bytes: number | null): string => (bytes === null ? 'unknown' : formatBytes(bytes));

/** The database and its load before the first fault; empty if they were not measured. */
function describeData({ data }: WithData): string {
  if (!data) return '';
  const { databaseBytes, walBytesPerSecond, walToReplayBytes, maxWalSize, background } = data;
  return (
    `Database ${size(databaseBytes)}, WAL rate ${size(walBytesPerSecond)}/s, WAL to replay ${size(walToReplayBytes)} ` +
    `(max_wal_size ${maxWalSize}).${background ? describeBackground(background) : ''}`
  );
}

function describeBackground({
  perSecond,
  rate,
  clients,
  scripts,
  ends,
}: NonNullable<DataResult['background']>): string {
  const asked = rate === 'max' ? '' : ` of ${rate}`;
  const names = scripts.map((script) => basename(script)).join(', ');
  const broken = ends.length === 0 ? '' : `, interrupted ${ends.length === 1 ? 'once' : `${ends.length} times`}`;
  const reached = `${perSecond?.toFixed(0) ?? '?'}${asked} transactions/s`;
  return ` Background: ${reached}, ${formatCount(clients, 'client')}, ${names}${broken}.`;
}

/** Of each piece of recovery work: its kind, node, size, length and start. */
function workRows({ data }: WithData): string[][] {
  return (data?.work ?? []).map(({ kind, node, bytes, ms, fromMs }) => [
    WORK_LABELS[kind],
    node,
    size(bytes),
    ms === null ? 'did not end' : duration(ms),
    moment(fromMs),
  ]);
}

/** The data and the recovery work on a terminal. */
export function dataLines(result: WithData, width: number): string[] {
  if (!result.data) return [];
  const rows = workRows(result).flatMap(([work = '', node = '', bytes = '', took = '']) => {
    const line = `  ${work.padEnd(24)} ${node} ${bytes.padStart(9)} ${took.padStart(8)}`;
    return line.length <= width ? [line] : paragraph(line, width, 2);
  });
  return [...paragraph(describeData(result), width, 2), ...rows];
}

/** The same on the run's page. */
export function dataSection(result: WithData): Section {
  const cells = workRows(result);
  const work = cells.length > 0 && [
    { columns: ['work', 'node', ...numbers('size', 'took', 'began')], cells },
    soft(WORK_NOTE),
  ];
  return { id: 'data', title: 'Data and recovery work', blocks: [describeData(result), work] };
}

/** The same as properties of a JUnit suite. */
export function dataProperties(result: WithData): [string, string][] {
  if (!result.data) return [];
  const work = workRows(result).map((cells, index): [string, string] => [`work.${index + 1}`, cells.join(', ')]);
  return [['data', describeData(result)], ...work];
}
