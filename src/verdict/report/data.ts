import { basename } from 'node:path';
import { formatBackgroundRate } from '../measure/rejoin/background-rate.js';
import type { DataResult } from '../measure/rejoin/data.js';
import { formatBytes, plural } from '../../core/units.js';
import { WORK_LABELS } from '../model/recovery-work.js';
import type { RunResult } from '../explain/run-result.js';
import { duration } from './format.js';
import { findClock, formatMoment, type Clocked } from './clock.js';
import { footnote, numbers, type Section } from './document/model.js';

type WithData = Pick<RunResult, 'data'> & Clocked;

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

function describeBackground(background: NonNullable<DataResult['background']>): string {
  const { clients, scripts, ends } = background;
  const names = scripts.map((script) => basename(script)).join(', ');
  const broken = ends.length === 0 ? '' : `, interrupted ${ends.length === 1 ? 'once' : `${ends.length} times`}`;
  const reached = formatBackgroundRate(background);
  return ` Background: ${reached}, ${plural(clients, 'client')}, ${names}${broken}.`;
}

/** Of each piece of recovery work: its kind, node, size, length and start. */
function workRows(result: WithData): string[][] {
  return (result.data?.work ?? []).map(({ kind, node, bytes, ms, fromMs }) => [
    WORK_LABELS[kind],
    node,
    size(bytes),
    ms === null ? 'did not end' : duration(ms),
    formatMoment(fromMs, findClock(result)),
  ]);
}

export function dataSection(result: WithData): Section {
  const cells = workRows(result);
  const work = cells.length > 0 && [
    { columns: ['work', 'node', ...numbers('size', 'took', 'began')], cells },
    footnote(WORK_NOTE),
  ];
  return { id: 'data', title: 'Data and recovery work', blocks: [describeData(result), work] };
}

/** The data and the recovery work as properties of a JUnit suite. */
export function dataProperties(result: WithData): [string, string][] {
  if (!result.data) return [];
  const work = workRows(result).map((cells, index): [string, string] => [`work.${index + 1}`, cells.join(', ')]);
  return [['data', describeData(result)], ...work];
}
