import { join } from 'node:path';
import { formatStamp } from '../../core/harness-version.js';
import { packageVersion } from '../../core/paths.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { writeWhole } from '../../core/output.js';
import { hasFailed } from '../../verdict/explain/bug-outcome.js';
import type { Job, JobContext, JobListener, JobOutcome } from '../../run/jobs/job.js';
import { withLocalExecutor } from '../../run/jobs/local.js';
import { prepareJob, type JobChoices } from '../../run/jobs/prepare.js';
import { describeRepeats } from '../../run/jobs/repeats.js';
import { runImageNeeds } from '../../run/stack/image-needs.js';
import { bisect, type Bisection, type RunCommit, type Tested } from './bisect.js';
import { formatTally } from './sequential.js';
import { GitSearch } from './git-search.js';
import { parseRequest } from '../request/request.js';
import { resolveChoices } from '../request/choices.js';

export interface BisectRequest extends Pick<JobChoices, 'out' | 'profile' | 'replication' | 'suite'> {
  good: string;
  bad: string;
  /** A git checkout of Patroni. */
  patroniSource: string;
  /** Runs of each end. */
  rounds: number;
}

/** Bisects with runs of a scenario, and writes the result as `text` to `file`. @throws as bisect and prepareJob */
export async function bisectScenario(
  name: string,
  { good, bad, patroniSource, rounds, ...chosen }: BisectRequest,
  { signal, log, openView }: JobContext & Pick<JobListener<Job>, 'openView'>,
): Promise<{ bisection: Bisection; text: string; file: string }> {
  const out = join(chosen.out, 'bisect');
  const stack = await resolveChoices((await parseRequest(chosen)).stack, { log });
  const runs: Pick<JobOutcome, 'repeatedAfter'>[] = [];
  const run: RunCommit = async (commit) => {
    // From the checkout, not the clone: reports name the source, and the clone is removed at the end.
    const job = await prepareJob(name, { ...stack, out, patroniSource: `${patroniSource}@${commit}` });
    const context = { needs: runImageNeeds([job]), signal, log };
    const { result, repeatedAfter } = await withLocalExecutor({ execution: {} }, context, (executor) =>
      executor.run(job, openView),
    );
    signal.throwIfAborted();
    runs.push({ repeatedAfter });
    const failed = hasFailed(result, job.scenario.bug);
    return failed === null ? null : failed ? 'failed' : 'passed';
  };
  return withTemporaryFolder(async (folder) => {
    const search = await GitSearch.open(patroniSource, { good, bad }, join(folder, 'patroni'));
    const bisection = await bisect({ search, run, rounds, log });
    const notes = [...describeRepeats(runs), ...formatStamp({ harnessVersion: packageVersion() })];
    const text = [formatBisection(bisection), ...notes.map((line) => `${line}\n`)].join('\n');
    const file = join(out, `${bisection.found[0]?.commit.slice(0, 8) ?? 'none'}.txt`);
    await writeWhole(file, text);
    return { bisection, text, file };
  });
}

/** The result of a bisection as text: the commit, the rate on both sides, and each tested commit in order. */
function formatBisection({ found, isFix, tested, sides, log }: Bisection): string {
  const [only] = found;
  const did = isFix ? 'fixed it' : 'introduced it';
  const head =
    found.length === 1 && only
      ? [`This commit ${did}:`, `  ${only.subject}`, `  ${only.commit}`]
      : [`One of these ${found.length} commits ${did}:`, ...found.map(({ subject }) => `  ${subject}`)];
  return [
    ...head,
    '',
    `With the bug ${formatTally(sides.bad)}, without it ${formatTally(sides.good)}.`,
    '',
    'Tested, in this order:',
    ...tested.map(testedLine),
    '',
    'For `git bisect replay`:',
    log,
    '',
  ].join('\n');
}

function testedLine({ subject, tally, verdict }: Tested): string {
  return `  ${(verdict ?? 'skipped').padEnd(8)}${formatTally(tally).padEnd(22)}${subject}`;
}
