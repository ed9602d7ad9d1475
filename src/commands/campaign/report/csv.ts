import { PHASES } from '../../../verdict/model/phases.js';
import type { Campaign, Cell, Round } from '../campaign.js';
import { measured } from '../measures.js';
import { findRoundEnd, isUnended } from '../round.js';
import { listLosses } from '../groups.js';

type Value = string | number | boolean | null | undefined;
type Column = readonly [name: string, read: (round: Round, cell: Cell, campaign: Campaign) => Value];

const COLUMNS: readonly Column[] = [
  ['scenario', (_round, _cell, { scenario }) => scenario],
  ['configuration', (_round, { name }) => name],
  ['round', ({ round }) => round],
  ['seed', ({ seed }) => seed],
  ['started_at', ({ startedAt }) => startedAt],
  ['verdict', ({ verdict }) => verdict],
  ['counted', ({ leftOut }) => leftOut === null],
  ['busy_machine', ({ isMachineBusy = false }) => isMachineBusy],
  ['write_outage_ms', ({ writeOutageMs }) => writeOutageMs],
  ['downtime_ms', (round) => (round.writeOutageMs === null ? null : measured(round, 'downtime')?.measuredMs)],
  ...PHASES.map((phase): Column => [`${phase}_ms`, ({ phases }) => phases[phase]?.measuredMs]),
  ['harmless_cut_ms', (round) => measured(round, 'harmlessCut')?.measuredMs],
  ['lost_writes', ({ lostWrites }) => lostWrites],
  ['stale_writes', ({ staleWrites }) => staleWrites],
  ['since_ha_cycle_ms', ({ sinceLoopMs }) => sinceLoopMs],
  ['host', ({ host }) => host],
  ['cause', ({ cause, leftOut }) => cause ?? leftOut],
  ['outage_end', (round) => findRoundEnd(round) ?? null],
  ['write_outage_at_least_ms', (round) => (isUnended(round) ? measured(round, 'writeOutage')?.measuredMs : null)],
  ['hit', (round) => listLosses(round).join('; ') || null],
];

/** One line for each round, as RFC 4180 has it. The mark at its start tells Excel that it is UTF-8. */
export function formatRoundsCsv(campaigns: readonly Campaign[]): string {
  const rows = campaigns.flatMap((campaign) =>
    campaign.cells.flatMap((cell) =>
      cell.rounds
        .toSorted((a, b) => a.round - b.round)
        .map((round) => COLUMNS.map(([, read]) => formatValue(read(round, cell, campaign)))),
    ),
  );
  return `\uFEFF${[COLUMNS.map(([name]) => name), ...rows].map((row) => `${row.join(',')}\r\n`).join('')}`;
}

/** Times are whole ms, so no decimal mark depends on the reader's locale. */
function formatValue(value: Value): string {
  if (typeof value === 'number') return String(Math.round(value));
  if (typeof value !== 'string') return String(value ?? '');
  // A spreadsheet takes these for the start of a formula, even in quotes.
  const text = /^\s*[=+\-@]/.test(value) ? `'${value}` : value;
  return `"${text.replaceAll('"', '""')}"`;
}
