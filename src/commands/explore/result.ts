import type { VersionStamp } from '../../core/harness-version.js';
import type { Tally } from '../bisect/sequential.js';
import { HAZARDS } from '../../verdict/hazards/hazards.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { coverageOf, type Cell, type StateCoverage } from './coverage.js';
import { groupsOf } from './groups.js';
import { isConclusive, spentOn } from './search.js';
import type { Shrunk } from './shrink.js';
import type { RunRecord } from './store.js';
import { foldVerdicts } from '../../verdict/checks/fold.js';

/** Runs that failed in the same way. Paths are relative to the search's directory. */
export interface Failure {
  check: string;
  cause: string;
  runs: { name: string; title: string; replication: string; isKept: boolean }[];
  /** The known bugs that fit its faults and its check. */
  suspects?: string[];
  /** Absent until it is shrunk. */
  shrunk?: Tally & {
    steps: string;
    faults: number;
    end: Shrunk<unknown>['end'];
    spentMs: number;
    scenario: string;
    page: string;
    command: string;
  };
}

/** The contract of explore.json. */
export interface ExploreResult extends VersionStamp {
  schemaVersion: 1;
  verdict: 'pass' | 'fail' | 'inconclusive' | 'error';
  /** False while it lasts, and after an interruption. */
  isComplete: boolean;
  error?: string | undefined;
  seed: number;
  startedAt: string;
  versions: RunResult['versions'] | null;
  /** Null with `--shrink`. */
  search: { spentMs: number; scenarios: number; conclusive: number; coverage: StateCoverage[] } | null;
  failures: Failure[];
  hazards: { name: string; text: string; runs: number; example: string }[];
  /** Those of the releases and settings that were tested, with the number of runs that showed each. */
  knownBugs?: { id: string; text: string; remedy: string; runs: number }[];
  /** Runs of the search that were made again, since a busy machine had made them inconclusive. */
  repeats: number;
  /** The runs that could not tell, by their reason. */
  unclear: { verdict: string; cause: string; runs: string[] }[];
}

export function failuresIn(records: readonly RunRecord[]): Failure[] {
  return groupsOf(records.filter(({ verdict }) => verdict === 'fail')).map((group) => ({
    check: group[0].failed[0] ?? '',
    cause: group[0].cause ?? '',
    suspects: suspectsOf(group, group[0].failed[0] ?? ''),
    runs: group.map(({ key, title, replication, isKept }) => ({ name: key, title, replication, isKept })),
  }));
}

export function suspectsOf(runs: readonly Pick<RunRecord, 'knownBugs'>[], check: string): string[] {
  const fitting = runs
    .flatMap(({ knownBugs = [] }) => knownBugs)
    .filter(({ mayExplain }) => mayExplain.includes(check));
  return [...new Set(fitting.map(({ text }) => text))];
}

function knownBugsIn(records: readonly RunRecord[]): NonNullable<ExploreResult['knownBugs']> {
  const all = records.flatMap(({ knownBugs = [] }) => knownBugs);
  return [...new Map(all.map((bug) => [bug.id, bug])).values()].map(({ id, text, remedy }) => ({
    id,
    text,
    remedy,
    runs: all.filter((one) => one.id === id && one.isShown).length,
  }));
}

/** What the runs of a search come to, apart from their failures. */
export function summarise(
  records: readonly RunRecord[],
  possible: readonly Cell[],
): Pick<ExploreResult, 'search' | 'hazards' | 'knownBugs' | 'repeats' | 'unclear'> {
  const named = records.flatMap(({ hazards, title }) => hazards.map((name) => ({ name, title })));
  const seen = records.flatMap(({ cells }) => cells);
  return {
    search: {
      spentMs: spentOn(records),
      scenarios: records.length,
      conclusive: records.filter(isConclusive).length,
      coverage: coverageOf(seen, possible),
    },
    hazards: [...Map.groupBy(named, ({ name }) => name)]
      .map(([name, runs]) => ({
        name,
        text: HAZARDS.find((hazard) => hazard.name === name)?.text ?? '',
        runs: runs.length,
        example: runs[0]?.title ?? '',
      }))
      .sort((a, b) => b.runs - a.runs),
    knownBugs: knownBugsIn(records),
    repeats: records.filter(({ repeatedAfter }) => repeatedAfter !== undefined).length,
    unclear: groupsOf(records.filter((record) => !isConclusive(record))).map((group) => ({
      verdict: group[0].verdict,
      cause: group[0].cause ?? '',
      runs: group.map(({ key }) => key),
    })),
  };
}

/** Of the runs of a search that passes, at least this share could tell. */
const CONCLUSIVE_SHARE = 0.9;

/** A failure counts however the search ended. */
export function verdictOf({
  failures,
  search,
  isComplete,
  error,
}: Pick<ExploreResult, 'failures' | 'search' | 'isComplete' | 'error'>): ExploreResult['verdict'] {
  const isConclusive = search !== null && search.conclusive / search.scenarios >= CONCLUSIVE_SHARE;
  return foldVerdicts([
    failures.length > 0 ? 'fail' : 'pass',
    error === undefined ? 'pass' : 'error',
    isComplete && isConclusive ? 'pass' : 'inconclusive',
  ]);
}
