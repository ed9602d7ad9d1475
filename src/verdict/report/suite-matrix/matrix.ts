import { stampVersion, type VersionStamp } from '../../../core/harness-version.js';
import type { RunResult } from '../../explain/run-result.js';
import { plural } from '../../../core/units.js';
import { VERDICT_LABELS } from '../format.js';
import { lostCell, outageCell, staleCell, type Cell } from '../run-index/cells.js';
import type { FoundRun } from '../run-index/run-index.js';
import { findRouteEnd } from '../../explain/outage-end.js';
import { isStillDown } from '../../measure/outage/record.js';

/** The runs of one Debian release. */
export interface SuiteRuns {
  suite: string;
  runs: readonly FoundRun[];
}

/** The values that the matrix compares, in display order. */
export const FACTS = ['verdict', 'write outage', 'lost', 'stale'] as const;
export type FactName = (typeof FACTS)[number];

export interface Fact extends Cell {
  name: FactName;
  /** Whether it differs from the run of the release before. */
  changed: boolean;
}

export interface MatrixRun {
  suite: string;
  run: FoundRun;
  facts: readonly Fact[];
  /** The name of its host, where the runs of its scenario were on several. */
  host: string | undefined;
}

export interface SuiteMatrix extends VersionStamp {
  suites: readonly { suite: string; versions: RunResult['versions'] | null }[];
  /** `runs` has one item for each suite, in the same order; null: not run there. */
  rows: readonly { scenario: string; title: string; runs: readonly (MatrixRun | null)[] }[];
}

/** Arranges the runs of several Debian releases by scenario. The order of both is that of the input. */
export function suiteMatrix(columns: readonly SuiteRuns[], harnessVersion?: string): SuiteMatrix {
  const results = columns.flatMap(({ runs }) => runs.map(({ result }) => result));
  const titles = new Map(results.map(({ scenario, title }) => [scenario, title]));
  return {
    ...(harnessVersion !== undefined && stampVersion(harnessVersion, results)),
    suites: columns.map(({ suite, runs }) => ({ suite, versions: runs[0]?.result.versions ?? null })),
    rows: [...titles].map(([scenario, title]) => ({ scenario, title, runs: rowOf(scenario, columns) })),
  };
}

function rowOf(scenario: string, columns: readonly SuiteRuns[]): (MatrixRun | null)[] {
  const found = columns.map(({ runs }) => runs.find(({ result }) => result.scenario === scenario));
  const hosts = new Set(found.flatMap((run) => run?.result.host?.name ?? []));
  let left: RunResult | null = null;
  return columns.map(({ suite }, index) => {
    const run = found[index];
    if (!run) return null;
    const changes: readonly FactName[] = left ? changedFacts(left, run.result) : [];
    left = run.result;
    const facts = FACTS.map((name) => ({ name, ...VALUES[name](run.result), changed: changes.includes(name) }));
    return { suite, run, facts, host: hosts.size > 1 ? run.result.host?.name : undefined };
  });
}

const VALUES: Readonly<Record<FactName, (result: RunResult) => Cell>> = {
  verdict: ({ verdict }) => ({ value: VERDICT_LABELS[verdict], note: '', state: '' }),
  'write outage': outageCell,
  lost: lostCell,
  stale: staleCell,
};

/** Two runs of the same versions can differ by this much, since the fault falls at another point of the HA loop. */
const SAME_OUTAGE = { ms: 2000, share: 0.2 };

/**
 * What differs notably between two runs. For lost and stale writes only whether there were any. If one of the runs
 * could not tell, only the verdict is compared.
 */
export function changedFacts(one: RunResult, other: RunResult): FactName[] {
  const outages = [one, other].map(({ timings }) => timings.writeOutages);
  const longest = outages.map((totals) => totals?.longestMs ?? 0);
  const [shorter, longer] = [Math.min(...longest), Math.max(...longest)];
  const cameBackInOne = isStillDown(findRouteEnd(one)) !== isStillDown(findRouteEnd(other));
  const differs: Record<FactName, boolean> = {
    verdict: one.verdict !== other.verdict,
    'write outage': cameBackInOne || longer - shorter > Math.max(SAME_OUTAGE.ms, SAME_OUTAGE.share * longer),
    lost: one.writes.lost > 0 !== other.writes.lost > 0,
    stale: one.splitBrain.staleWrites > 0 !== other.splitBrain.staleWrites > 0,
  };
  const couldTell = [one, other].every(({ verdict }) => verdict === 'pass' || verdict === 'fail');
  return FACTS.filter((name) => differs[name] && (couldTell || name === 'verdict'));
}

/** Marks a value that differs from the release before. */
export const CHANGED = 'Δ';
export const LEGEND =
  `${CHANGED}: differs from the release before; a write outage by more than ${SAME_OUTAGE.ms / 1000} s and ` +
  `${SAME_OUTAGE.share * 100} %. Each value is one run.`;

/** "4 of 6 runs passed on 3 Debian releases; 2 scenarios differ between them." */
export function headlineOf({ suites, rows }: SuiteMatrix): string {
  const runs = rows.flatMap((row) => row.runs).filter((run) => run !== null);
  const passed = runs.filter(({ run }) => run.result.verdict === 'pass').length;
  const different = rows.filter((row) => row.runs.some((run) => run?.facts.some(({ changed }) => changed))).length;
  const differ = different === 0 ? 'no scenario differs' : plural(different, 'scenario differs', 'scenarios differ');
  const compared = suites.length > 1 ? `; ${differ} between them` : '';
  return `${passed} of ${runs.length} runs passed on ${plural(suites.length, 'Debian release')}${compared}.`;
}

/** The matrix as data, for `--json`. */
export function matrixJson({ suites, rows, ...stamp }: SuiteMatrix) {
  const runOf = ({ suite, run, facts }: MatrixRun) => {
    const { verdict, cause, timings, writes, splitBrain, host } = run.result;
    return {
      suite,
      verdict,
      cause,
      writeOutageMs: timings.writeOutages?.longestMs ?? null,
      lost: writes.lost,
      stale: splitBrain.staleWrites,
      changed: facts.filter(({ changed }) => changed).map(({ name }) => name),
      host: host?.name ?? null,
      directory: run.path,
    };
  };
  return {
    ...stamp,
    suites,
    scenarios: rows.map((row) => ({ ...row, runs: row.runs.map((run) => run && runOf(run)) })),
  };
}
