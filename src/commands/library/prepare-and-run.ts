import { resolve } from 'node:path';
import { asChaosError, ChaosError, InterruptedError } from '../../core/errors.js';
import { freshSeed } from '../../core/random.js';
import { runScenario as carryOut } from '../../run/run.js';
import type { RunOptions } from '../../run/run-state.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { pinSource } from '../../scenario/file/to-run.js';
import { provideImages } from '../../infra/setup/stack-images.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { makeReady } from './make-ready.js';
import type { RunOutcome } from './outcome.js';
import type { RunScenarioOptions } from './run-scenario.js';
import { runImageNeeds } from '../../run/stack/image-needs.js';

/** Loads a scenario, provides the engine and the images, and runs it. @throws as runScenario */
export async function prepareAndRun(
  load: () => Promise<Scenario> | Scenario,
  options: Omit<RunScenarioOptions, 'clients'>,
  liveSteps?: RunOptions['liveSteps'],
): Promise<RunOutcome> {
  const { signal } = options;
  const interrupted = new AbortController();
  const interrupt = () => {
    const reason: unknown = signal?.reason;
    interrupted.abort(reason instanceof ChaosError ? reason : new InterruptedError('its caller'));
  };
  if (signal?.aborted) interrupt();
  signal?.addEventListener('abort', interrupt);
  try {
    return await runLoaded(await load(), { ...options, liveSteps, signal: interrupted.signal });
  } catch (error) {
    throw asChaosError(error);
  } finally {
    signal?.removeEventListener('abort', interrupt);
  }
}

async function runLoaded(
  loaded: Scenario,
  options: Omit<RunScenarioOptions, 'clients'> & Pick<RunOptions, 'signal' | 'liveSteps'>,
): Promise<RunOutcome> {
  const { out = 'reports', seed = freshSeed(), profile, keep = false, install = false, onEvent } = options;
  const { liveSteps, log = () => undefined, signal } = options;
  const { stack } = loaded;
  if (profile !== undefined) stack.profile = profile;
  await pinSource(loaded);
  const { topology, settings } = await resolveStack(stack);
  signal.throwIfAborted();
  const { engine, images } = await makeReady({ install, log, signal });
  await provideImages(engine, runImageNeeds([{ scenario: loaded, topology, settings }]), { log, signal });
  const run = { scenario: loaded, topology, settings, engine, images, seed, out: resolve(out), keep, signal };
  return carryOut({ ...run, liveSteps, ...(onEvent ? { onEvent } : {}) });
}
