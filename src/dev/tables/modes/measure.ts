import { freshSeed } from '../../../core/random.js';
import { connectEngine } from '../../../infra/docker/engine.js';
import { ensureImages } from '../../../infra/images/images.js';
import { sweepKilledRuns } from '../../../run/stack/killed-runs.js';
import { runScenario } from '../../../run/run.js';
import { isFit, StackPool } from '../../../run/stack/stack-pool.js';
import { findScenario } from '../../../scenario/file/find.js';
import { loadToRun } from '../../../scenario/file/to-run.js';
import { resolveStack } from '../../../cluster/topology/resolve-stack.js';
import type { Cell } from './table.js';

export interface MeasureOptions {
  /** The parent of the run directories of a cell. */
  outOf: (cell: Cell) => string;
  /** Aborted, with the reason, to end early and in good order. */
  signal: AbortSignal;
  notify: (text: string) => void;
}

/**
 * Runs one cell after another. They share a stack while it is fit: a replication mode can be changed at run time.
 * @throws EnvironmentError if the engine does not answer.
 */
export async function measureCells(cells: readonly Cell[], { outOf, signal, notify }: MeasureOptions): Promise<void> {
  const engine = await connectEngine();
  const images = await ensureImages(engine, { log: notify, signal });
  await sweepKilledRuns(engine);
  const stacks = new StackPool({ engine, images, signal }, notify);
  try {
    for (const cell of cells) {
      if (signal.aborted) return;
      const scenario = await loadToRun(await findScenario(cell.scenario), { replication: cell.mode });
      const stack = await resolveStack(scenario.stack);
      const shared = { engine, images, signal, stacks, keep: false };
      const outcome = await runScenario({ scenario, ...stack, ...shared, seed: freshSeed(), out: outOf(cell) });
      const { verdict, cause } = outcome.result;
      notify(`${cell.mode} ${cell.scenario}: ${verdict}${cause === null ? '' : `, ${cause}`}`);
      if (verdict === 'fail' || !isFit(outcome)) await stacks.replace();
    }
  } finally {
    await stacks.close();
  }
}
