import { once } from 'node:events';
import { wallNow } from '../../core/clock.js';
import type { EnvironmentError } from '../../core/errors.js';
import { startWorker } from '../../core/worker.js';
import type { NewEvent } from '../../history/events.js';
import { Recorder } from '../../history/recorder.js';
import { createRunDirectory } from '../../run/output/directory.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { failoverHistory, type Circumstances } from './failover-history.js';
import { failuresOf } from './failures.js';
import type { ReportAnswer, ReportRequest } from './report-worker.js';

/** The name that its reports have in place of a scenario's. */
const NAME = 'watch';

export interface Reported extends ReportAnswer {
  /** The run directory. */
  path: string;
}

interface Options extends Omit<Circumstances, 'scenario'>, Pick<ReportRequest, 'command'> {
  scope: string;
  /** Parent of the run directories. */
  out: string;
}

/** Judges a failover that was seen, and writes the same files as a run. @throws EnvironmentError when it cannot. */
export async function reportFailover(seen: readonly NewEvent[], options: Options): Promise<Reported> {
  const failures = failuresOf(seen, options.config.patroni);
  const directory = createRunDirectory(options.out, NAME, 0, wallNow());
  await writeHistory(directory.file('history.ndjson'), failoverHistory(seen, failures, { ...options, scenario: NAME }));
  const request: ReportRequest = {
    directory: directory.path,
    scenario: scenarioOf(options, failures.map(({ proof }) => proof).join('; then ')),
    command: options.command,
  };
  const worker = startWorker('report-worker', import.meta.url, { workerData: request });
  const [answer] = (await once(worker, 'message')) as [ReportAnswer];
  return { ...answer, path: directory.path };
}

async function writeHistory(file: string, events: readonly NewEvent[]): Promise<void> {
  let failure: EnvironmentError | undefined;
  const recorder = new Recorder(file, (error) => (failure = error));
  for (const event of events) recorder.record(event);
  await recorder.close();
  if (failure) throw failure;
}

/** What any failover is held against: the bounds of the settings in force, and the loss that they allow. */
function scenarioOf({ scope }: Options, happened: string): ScenarioInput {
  return {
    name: NAME,
    title: `${scope}: ${happened}`,
    act: 'Look at `patronictl list`. Start a member that is not back, and check that it streams.',
    expect: { leader: 'any', writeOutage: 'predicted', lostWrites: { async: 'bounded' } },
  };
}
