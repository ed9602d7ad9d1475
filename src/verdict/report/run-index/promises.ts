import { hasTag } from '../../checks/index.js';
import type { RunResult } from '../../explain/run-result.js';
import { small, type Block, type Section, type Span } from '../document/model.js';
import { formatList } from '../../../core/words.js';
import { plural } from '../../../core/units.js';
import {
  CHECK_MARK,
  describeAbsence,
  describeMeans,
  formatOutage,
  formatReadOutage,
  wasPromotedAgain,
} from '../format.js';
import type { Row } from './run-index.js';
import type { Check, CheckVerdict } from '../../checks/result.js';
import { findReadEnd, findRouteEnd } from '../../explain/outage-end.js';
import { CALCULATED, findEndlessWait, findLoadWorstCase } from '../../explain/load-outages.js';
import { isCore } from './core-tag.js';

interface PromiseColumn {
  title: string;
  shortTitle?: string;
  /** The checks of a run that decide the promise. */
  pickChecks: (result: RunResult) => Check[];
  describe: (result: RunResult, verdict: CheckVerdict) => string;
}

const pickNamed = ({ checks }: RunResult, ...names: string[]): Check[] =>
  checks.filter(({ name }) => names.includes(name));

const COLUMNS: readonly PromiseColumn[] = [
  {
    title: 'writes down',
    shortTitle: 'writes',
    pickChecks: ({ checks }) => checks.filter(({ name }) => hasTag(name, 'write-outage') || name === 'hung-sessions'),
    describe: describeWriteOutage,
  },
  {
    title: 'reads down',
    shortTitle: 'reads',
    pickChecks: (result) => pickNamed(result, 'read-outage'),
    describe: describeReadOutage,
  },
  {
    title: 'read-only',
    pickChecks: (result) => pickNamed(result, 'read-only'),
    describe: (_result, verdict) => ({ pass: 'yes', fail: 'no', inconclusive: 'unknown' })[verdict],
  },
  {
    title: 'split-brain',
    shortTitle: 'split',
    pickChecks: ({ checks }) => checks.filter(({ name }) => hasTag(name, 'split-brain')),
    describe: ({ splitBrain: { staleWrites } }, verdict) =>
      staleWrites > 0 ? plural(staleWrites, 'write') : verdict === 'pass' ? 'none' : 'unknown',
  },
  {
    title: 'old leader',
    // A fault that need not replace the leader has no check of its rejoin.
    pickChecks: (result) => {
      const ofRejoin = pickNamed(result, 'rejoin');
      return ofRejoin.length > 0 ? ofRejoin : pickNamed(result, 'leader', 'convergence');
    },
    describe: describeOldLeader,
  },
];

const UNLIMITED = '·';
const WORST_FIRST: readonly CheckVerdict[] = ['fail', 'inconclusive', 'pass'];

/**
 * A row for each core fault and a column for each promise. It shows the runs' checks, and decides nothing itself.
 * Planted bugs follow, since they show that a cell can fail.
 */
export function tabulatePromises(all: readonly Row[], link: (row: Row) => Block = nameRow): Section {
  const runs = [...all.filter(({ result }) => isCore(result)), ...all.filter(({ isPlanted }) => isPlanted)];
  const rows = runs.map((run) => ({ run, cells: COLUMNS.map((column) => makeCell(column, run.result)) }));
  const atWorst = runs.filter(({ result }) => showsWorstCase(result)).map(({ result }) => result.scenario);
  const legend = [
    'read-only: no node but the leader took writes.',
    atWorst.length > 0 &&
      `Writes are shown at worst${atWorst.length < runs.length ? ` for ${formatList(atWorst)}` : ''}, ${CALCULATED}.`,
    rows.some(({ cells }) => cells.some(({ text }) => text.startsWith(UNLIMITED))) &&
      `${UNLIMITED} Measured, but this configuration promises no limit.`,
    runs.some(({ isPlanted }) => isPlanted) && '* A planted bug, which has to fail.',
  ];
  const table = {
    columns: ['fault', ...COLUMNS.map(({ title, shortTitle = title }) => ({ title, shortTitle }))],
    cells: rows.map(({ run, cells }) => [link(run), ...cells]),
  };
  return { id: 'promises', title: 'The promises', blocks: [table, small(legend.filter(Boolean).join(' '))] };
}

export function nameRow({ result, isPlanted }: Row): string {
  return `${result.scenario}${isPlanted ? ' *' : ''}`;
}

function makeCell({ pickChecks, describe }: PromiseColumn, result: RunResult): Span & { text: string } {
  const checks = pickChecks(result).filter(({ isNote }) => !isNote);
  const verdict = WORST_FIRST.find((one) => checks.some((check) => check.verdict === one));
  if (verdict === undefined || (result.interrupted && verdict !== 'fail')) return { text: '–' };
  const value = describe(result, verdict);
  const hasLimit = verdict !== 'pass' || checks.some(({ expected }) => expected !== 'any');
  return hasLimit ? { text: `${CHECK_MARK[verdict]} ${value}`, tone: verdict } : { text: `${UNLIMITED} ${value}` };
}

function showsWorstCase(result: RunResult): boolean {
  return !findRouteEnd(result) && (findEndlessWait(result) ?? findLoadWorstCase(result)) !== undefined;
}

function describeWriteOutage(result: RunResult): string {
  const { timings } = result;
  const totals = timings.writeOutages;
  const hasFailed = (name: string): boolean => pickNamed(result, name)[0]?.verdict === 'fail';
  // The outage of new sessions would look like a figure within the limit.
  if (hasFailed('hung-sessions') && !hasFailed('write-outage')) return 'hung';
  if (totals && findRouteEnd(result)) return `≥ ${formatOutage(totals.longestMs)}`;
  if (findEndlessWait(result)) return 'no end';
  return formatOutage(findLoadWorstCase(result)?.outageMs ?? totals?.longestMs ?? null);
}

function describeReadOutage(result: RunResult): string {
  const { readOutageMs } = result.timings;
  return readOutageMs && findReadEnd(result) ? `≥ ${formatOutage(readOutageMs)}` : formatReadOutage(result);
}

function describeOldLeader(result: RunResult, verdict: CheckVerdict): string {
  const { leader, rejoin } = result;
  if (leader.before === null) return 'unknown';
  if (leader.before === leader.after) return wasPromotedAgain(result) ? 'leads again' : 'stays';
  if (rejoin.node !== leader.before) return { pass: 'follows', fail: 'replaced', inconclusive: 'unknown' }[verdict];
  if (rejoin.ms === null) return describeAbsence(result);
  if (rejoin.hadDiverged) return 'follows';
  if (rejoin.means === 'restart') return 'restart';
  return rejoin.means === 'unknown' || rejoin.means === 'none' ? 'follows' : describeMeans(rejoin);
}
