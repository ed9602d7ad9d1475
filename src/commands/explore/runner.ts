import { join } from 'node:path';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { tellingCheck } from '../../verdict/checks/verdict.js';
import type { Executor, Job, JobListener } from '../../run/jobs/job.js';
import { scenarioFrom } from '../../scenario/file/load.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import type { Cell } from './coverage.js';
import type { ExploreStore, RunRecord } from './store.js';
import type { Written } from './written.js';

/** A run that a search or a shrinking asks for. */
export interface Wanted {
  key: string;
  scenario: Written;
  seed: number;
  cellsIn?: (result: RunResult) => Cell[];
  /** Whether its directory is worth keeping. */
  keeps: (record: Omit<RunRecord, 'isKept'>) => boolean;
}

export interface RunnerOptions extends Pick<JobListener<Job>, 'openView'> {
  keepAll: boolean;
  onRun: (record: RunRecord) => Promise<void> | void;
}

/** Makes jobs of scenarios, and records of their runs. */
export class Runner {
  constructor(
    private readonly executor: Executor,
    private readonly store: ExploreStore,
    private readonly options: RunnerOptions,
  ) {}

  /** Runs those that have no record yet. @throws as `Executor.runAll` */
  async runAll(wanted: readonly Wanted[]): Promise<RunRecord[]> {
    const { store, options } = this;
    let sinceMs = performance.now();
    const missing = wanted.filter(({ key }) => !store.records.has(key));
    const jobs = await Promise.all(missing.map(async (one) => ({ ...(await jobOf(one, store)), wanted: one })));
    if (jobs.length > 0) {
      await this.executor.runAll(jobs, {
        openView: options.openView,
        onEnd: async ({ wanted: { key, cellsIn, keeps } }, { result, failure, repeatedAfter }) => {
          if (result.interrupted) throw failure ?? new Error(`${key} was interrupted`);
          const spentMs = Math.round(performance.now() - sinceMs);
          sinceMs += spentMs;
          const seen = { key, ...summaryOf(result), cells: cellsIn?.(result) ?? [], spentMs, repeatedAfter };
          const record = { ...seen, isKept: options.keepAll || keeps(seen) };
          store.add(record);
          await options.onRun(record);
        },
      });
    }
    return wanted.flatMap(({ key }) => store.records.get(key) ?? []);
  }
}

/** @throws UsageError for a scenario that is not valid */
export async function jobOf(wanted: Omit<Wanted, 'keeps'>, store: ExploreStore): Promise<Job> {
  const { key, seed } = wanted;
  const { scenario } = await scenarioFrom(wanted.scenario as ScenarioInput);
  return {
    scenario,
    ...(await resolveStack(scenario.stack)),
    seed,
    out: store.path,
    reproduce: commandOf(join(store.directoryOf(key), 'scenario.yaml'), seed),
    createDirectory: () => store.createRun(key),
  };
}

export function commandOf(file: string, seed: number): string {
  return `patroni-chaos run ${shellQuoted(shownPath(file))} --seed ${seed}`;
}

function summaryOf(result: RunResult): Omit<RunRecord, 'key' | 'cells' | 'isKept' | 'spentMs'> {
  const { title, verdict, cause, checks, replication = '', versions } = result;
  // What a run that broke off has not done would look like a failure.
  const red = verdict === 'fail' ? checks.filter((check) => check.verdict === 'fail') : [];
  const failed = new Set([tellingCheck('fail', red) ?? [], red].flat().map(({ name }) => name));
  const hazards = new Set(verdict === 'pass' || verdict === 'fail' ? checks.flatMap(({ hazard }) => hazard ?? []) : []);
  return {
    title,
    verdict,
    cause,
    failed: [...failed],
    hazards: [...hazards],
    replication,
    versions,
    harnessVersion: result.harnessVersion,
    knownBugs: result.knownBugs,
  };
}
