import { BROKEN_PARTS, type BrokenPart } from '../../explain/broken-part.js';
import type { RunResult } from '../../explain/run-result.js';
import { listSeries, type FoundCampaign, type Series } from '../trend/series.js';
import type { Verdict } from '../../checks/result.js';
import { foldVerdicts, WORST_FIRST } from '../../checks/fold.js';
import { isSideOf, listCountedChanges, type FoundChange } from './changes.js';

/** What a folder of runs contains. */
export type Found = FoundRun | UnreadableRun | FoundCampaign | FoundChange;

export interface FoundRun {
  /** The run directory, relative to the index: `leader-kill/20260101T120000Z-42`. */
  path: string;
  hasReport: boolean;
  result: RunResult;
  /** It passed, but a later release has retracted that. Its result is inconclusive, and its cause says why. */
  isRetracted?: boolean;
  /** It counts although it has been repeated, as a failed run of an audit or a game day does. */
  stands?: boolean;
}

/** The directory of a run or a campaign without a readable result. */
export interface UnreadableRun {
  path: string;
  why: string;
  /** A newer campaign stands beside it, so it only leaves a gap in a trend. */
  isSuperseded?: boolean;
}

/** A run that counts. */
export interface Row extends FoundRun {
  /** Earlier runs of the same scenario on the same stack and versions, newest first. They do not count. */
  earlier: FoundRun[];
  isPlanted: boolean;
  /** Whether it passed or, for a planted bug, whether the bug was found. */
  isAsExpected: boolean;
}

export interface Group {
  title: string;
  rows: Row[];
}

/** The runs of an index in display order. */
export interface RunIndex {
  /** Runs that are not as expected, including planted bugs that were not found. */
  open: Row[];
  unreadable: UnreadableRun[];
  /** Unreadable campaigns that would not count anyway. */
  gaps: UnreadableRun[];
  series: Series[];
  changes: FoundChange[];
  /** All runs that count, grouped by the broken part; unexpected results come first in each group. */
  groups: Group[];
  rows: Row[];
  verdict: Verdict;
}

const GROUP_TITLE: Readonly<Record<BrokenPart, string>> = {
  leader: 'Leader',
  replica: 'Replica',
  'sync-standby': 'Synchronous standby',
  dcs: 'DCS',
  proxy: 'Proxy',
  network: 'Network',
  several: 'Several parts at once',
  operation: 'Operations',
  node: 'A node by its name',
  nothing: 'No fault',
};

/** The profile of the runs that `watch` writes (watch/failover-history.ts). */
const WATCHED = 'watch';

/** Builds the index: unexpected runs first, then all runs by the broken part. Only the newest of equal runs counts. */
export function runIndex(found: readonly Found[]): RunIndex {
  const broken = found.filter((one) => 'why' in one).sort((a, b) => compare(a.path, b.path));
  const unreadable = broken.filter(({ isSuperseded }) => !isSuperseded);
  const allChanges = found.filter((one) => 'change' in one);
  const changes = listCountedChanges(allChanges);
  const rows = countedRows(found.filter((one) => 'result' in one).filter((run) => !isSideOf(run, allChanges)));
  const open = rows.filter(({ isAsExpected }) => !isAsExpected);
  const series = listSeries(found.filter((one) => 'campaign' in one));
  const verdicts: Verdict[] = [
    ...open.map(verdictOf),
    ...unreadable.map(() => 'error' as const),
    ...series.map(({ newest }) => newest.verdict),
    ...changes.map(({ change }) => change.verdict),
  ];
  return {
    open: open.toSorted((a, b) => rank(verdictOf(a)) - rank(verdictOf(b))),
    unreadable,
    gaps: broken.filter(({ isSuperseded }) => isSuperseded),
    series,
    changes,
    groups: groupsOf(rows),
    rows,
    verdict: foldVerdicts(['pass', ...verdicts]),
  };
}

/** The verdict of a row in the index. A planted bug that was not found is a failure. */
export function verdictOf({ isPlanted, isAsExpected, result }: Row): Verdict {
  if (!isPlanted) return result.verdict;
  if (isAsExpected) return 'pass';
  return result.verdict === 'pass' ? 'fail' : result.verdict;
}

function countedRows(runs: readonly FoundRun[]): Row[] {
  const same = new Map<string, FoundRun[]>();
  const newest = new Map<string, string>();
  for (const run of runs.toSorted(byClaim)) {
    const { scenario, profile, replication, versions, stackFile, projectOptions, userOptions, startedAt } = run.result;
    // Each failover that `watch` saw happened once, and none takes the place of another.
    const event = profile === WATCHED ? startedAt : '';
    const subject = JSON.stringify([scenario, profile, replication, stackFile, projectOptions, userOptions, event]);
    // A run whose stack never came up knows no versions: its repetition, which is newer, takes its place.
    const key = versions.patroni === '' ? (newest.get(subject) ?? subject) : `${subject} ${JSON.stringify(versions)}`;
    if (!newest.has(subject)) newest.set(subject, key);
    same.set(key, [...(same.get(key) ?? []), run]);
  }
  const rows = [...same.values()].flatMap(([newest, ...earlier]) => (newest ? [rowOf(newest, earlier)] : []));
  return rows.sort((a, b) => compare(a.result.scenario, b.result.scenario) || compare(a.path, b.path));
}

function byClaim(a: FoundRun, b: FoundRun): number {
  return Number(b.stands ?? false) - Number(a.stands ?? false) || compare(b.result.startedAt, a.result.startedAt);
}

function rowOf(run: FoundRun, earlier: FoundRun[]): Row {
  const { tags, verdict } = run.result;
  const isPlanted = tags.includes('planted');
  return {
    ...run,
    earlier,
    isPlanted,
    isAsExpected: verdict === (isPlanted ? 'fail' : 'pass'),
  };
}

function groupsOf(rows: readonly Row[]): Group[] {
  const usual = rows.filter(({ isPlanted }) => !isPlanted);
  const groups = BROKEN_PARTS.map((part) => ({
    title: GROUP_TITLE[part],
    rows: usual.filter(({ result }) => result.broke === part),
  }));
  const planted = { title: 'Planted bugs, each of which has to be found', rows: rows.filter((row) => row.isPlanted) };
  return [...groups, planted]
    .filter((group) => group.rows.length > 0)
    .map((group) => ({
      ...group,
      rows: group.rows.toSorted((a, b) => rank(verdictOf(a)) - rank(verdictOf(b))),
    }));
}

const rank = (verdict: Verdict) => WORST_FIRST.indexOf(verdict);

/** Compares by code unit, so that the order is the same on every machine. */
function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
