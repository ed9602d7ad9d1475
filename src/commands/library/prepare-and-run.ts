import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { asChaosError, ChaosError, InterruptedError } from '../../core/errors.js';
import { prepareJob } from '../../run/jobs/prepare.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import type { Request } from '../request/request.js';
import type { RunOutcome } from './outcome.js';
import type { CallOptions, JobFactory } from './run-job.js';
import { resolveChoices } from '../request/choices.js';

/** Runs a scenario with the choices of a request. @throws as runScenario */
export function runRequest(
  source: string | ScenarioInput,
  request: Request,
  options: CallOptions,
): Promise<RunOutcome> {
  const makeJob: JobFactory = async (place, userStack) => {
    const { attach, attachTo } = request.execution;
    const awaitsCluster = request.target && !userStack;
    const choices = {
      ...(await resolveChoices({ ...request.stack, userStack }, { ...options, attach, attachTo })),
      awaitsCluster,
      checksVersions: true,
    };
    if (typeof source === 'string') return prepareJob(source, { ...choices, ...place });
    const scenario = await loadToRun(source, choices);
    return { scenario, ...(await resolveStack(scenario.stack)), ...place };
  };
  return prepareAndRun(makeJob, request, options);
}

/** Runs a job under the caller's signal, and turns every error into a ChaosError. @throws as runScenario */
export async function prepareAndRun(makeJob: JobFactory, request: Request, options: CallOptions): Promise<RunOutcome> {
  const { signal, log = () => undefined } = options;
  const interrupted = new AbortController();
  const interrupt = () => {
    const reason: unknown = signal?.reason;
    interrupted.abort(reason instanceof ChaosError ? reason : new InterruptedError('its caller'));
  };
  if (signal?.aborted) interrupt();
  signal?.addEventListener('abort', interrupt);
  try {
    // The engine's clients and the run are over half of the library. A test file that starts no cluster skips them.
    const { runJob } = await import('./run-job.js');
    return await runJob(makeJob, request, options, { log, signal: interrupted.signal });
  } catch (error) {
    throw asChaosError(error);
  } finally {
    signal?.removeEventListener('abort', interrupt);
  }
}
