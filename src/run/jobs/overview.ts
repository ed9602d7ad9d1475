import { refuseForeignIndex } from '../output/index-files.js';
import type { JobOutcome } from './job.js';

/** Writes the JUnit file and the index of several runs, each where it has a place. @throws as writeIndexFiles */
export async function writeOverview(
  outcomes: readonly JobOutcome[],
  { junit, indexIn }: { junit?: string | undefined; indexIn?: string | undefined },
): Promise<void> {
  // Also without outcomes, so that the command is refused before its first run.
  if (indexIn !== undefined) refuseForeignIndex(indexIn);
  // The reports are loaded when needed, so that the first stack begins to come up sooner.
  if (junit !== undefined) await (await import('../output/reports.js')).writeJUnit(junit, outcomes);
  if (indexIn === undefined || outcomes.length === 0) return;
  const [{ writeIndex }, { foundRun }] = await Promise.all([
    import('../output/write-index.js'),
    import('../output/find-runs.js'),
  ]);
  const runs = outcomes.map(({ result, directory }) => foundRun(result, directory, indexIn));
  await writeIndex(indexIn, runs);
}
