import { formatDuration } from '../../../core/units.js';
import type { RunResult } from '../../../verdict/judge/run-result.js';
import { formatOutage } from '../../../verdict/report/format.js';
import { REPLICATION_MODES, type ReplicationMode } from '../../../cluster/topology/replication-modes.js';
import { median } from '../../../core/median.js';
import { markdownTable } from '../readme-sections.js';
import { scenarioLink } from '../scenario-link.js';

/** The scenarios of the table, in its order. None of them depends on a replication mode. */
export const MODE_SCENARIOS = [
  'leader-kill',
  'leader-network-loss',
  'leader-stop',
  'switchover',
  'commit-standby-freeze',
  'leader-and-commit-standby-kill',
  'all-standbys-kill',
  'standbys-back-before-leader',
] as const;

/** What the table needs of run.json. */
export type ModeRun = Pick<RunResult, 'scenario' | 'title' | 'verdict' | 'writes'> & {
  replication?: string;
  timings: Pick<RunResult['timings'], 'writeOutages' | 'longestWriteMs'>;
};

/** A fault in a replication mode. */
export interface Cell {
  mode: ReplicationMode;
  scenario: (typeof MODE_SCENARIOS)[number];
}

/**
 * The cells of these modes and faults; all modes, or all faults, where none is named.
 * @throws Error for any other name.
 */
export function chosenCells(names: readonly string[]): Cell[] {
  const unknown = names.find((name) => ![...REPLICATION_MODES, ...MODE_SCENARIOS].some((known) => known === name));
  if (unknown !== undefined) throw new Error(`${unknown} is neither a replication mode nor a fault of the table`);
  const namedOf = <T extends string>(all: readonly T[]) => {
    const named = all.filter((one) => names.includes(one));
    return named.length === 0 ? all : named;
  };
  return namedOf(REPLICATION_MODES).flatMap((mode) => namedOf(MODE_SCENARIOS).map((scenario) => ({ mode, scenario })));
}

/** The cells that have no run that passed. */
export function withoutPass(cells: readonly Cell[], runs: readonly ModeRun[]): Cell[] {
  const passed = runs.filter(({ verdict }) => verdict === 'pass');
  return cells.filter(
    ({ mode, scenario }) => !passed.some((run) => run.replication === mode && run.scenario === scenario),
  );
}

/** A row for each fault, a column for each mode; a cell has lost writes, write outage and the longest wait. */
export function modesTable(runs: readonly ModeRun[]): string {
  const rows = MODE_SCENARIOS.map((scenario) => {
    const own = runs.filter((run) => run.scenario === scenario);
    const link = scenarioLink(scenario, own[0]?.title);
    return [link, ...REPLICATION_MODES.map((mode) => cellOf(own, mode))];
  });
  return markdownTable(['fault', ...REPLICATION_MODES.map((mode) => `\`${mode}\``)], rows);
}

/** Runs that did not pass count only where no other did, and are marked. */
function cellOf(runs: readonly ModeRun[], mode: ReplicationMode): string {
  const own = runs.filter(({ replication }) => replication === mode);
  const passed = own.filter(({ verdict }) => verdict === 'pass');
  const [worst] = own;
  if (passed.length > 0) return numbersOf(passed);
  return worst ? `${numbersOf(own)} (${worst.verdict})` : '–';
}

function numbersOf(runs: readonly ModeRun[]): string {
  const lost = runs.map(({ writes }) => writes.lost);
  const outages = runs.map(({ timings }) => timings.writeOutages?.totalMs ?? null);
  const measured = outages.filter((ms) => ms !== null);
  const outage = measured.length === 0 ? null : median(measured);
  const wait = Math.max(0, ...runs.map(({ timings }) => timings.longestWriteMs ?? 0));
  return [`${rangeOf(lost)} lost`, `down ${formatOutage(outage)}`, `waits ${formatDuration(wait)}`].join(', ');
}

function rangeOf(counts: readonly number[]): string {
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  return least === most ? String(most) : `${least} – ${most}`;
}
