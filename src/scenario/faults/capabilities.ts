import { once } from 'node:events';
import { ChaosError, EnvironmentError, messageOf, NotPossibleError } from '../../core/errors.js';
import type { Engine } from '../../infra/docker/engine.js';
import { newRunOwner, runLabelOf } from '../../infra/docker/labels.js';
import { runHelper } from '../../infra/docker/helper-container.js';
import { FAULTS, type AnyFault, type FaultName, type FaultParameters } from './registry.js';
import type { Trial } from './trial.js';

/** The parameters of a step that decide which trials it needs. Missing ones have their default. */
export type TriedStep = { fault: FaultName } & Partial<FaultParameters>;

const faults: readonly AnyFault[] = FAULTS;

/** The needs of all faults. Tried before the bring-up of a run, and by `doctor`. */
export const TRIALS: readonly Trial[] = faults.flatMap(({ needs }) => needs);

/** Trials that have succeeded on an engine are not repeated: one takes seconds on an engine under load. */
const proven = new WeakMap<Engine, Set<Trial>>();

function provenOn(engine: Engine): Set<Trial> {
  const possible = proven.get(engine) ?? new Set();
  proven.set(engine, possible);
  return possible;
}

/** An engine and the image for its helper containers. */
export interface TriedEngine {
  engine: Engine;
  images: { names: { tools: string } };
  /** Ends the wait for all trials, and begins no further one. */
  signal?: AbortSignal;
}

/** What a trial has shown. It is `unknown` if the engine was too slow, or failed for another reason. */
export type TrialAnswer = { answer: 'yes' } | { answer: 'no' | 'unknown'; obstacle: string };

/**
 * Checks before any bring-up that the engine and its kernel can do what these faults need.
 * @throws NotPossibleError with the kernel's own message: the scenario is then skipped, never passed.
 */
export async function requireCapabilities(tried: TriedEngine, steps: readonly { step: TriedStep }[]): Promise<void> {
  await Promise.all(trialsOf(steps).map((trial) => requireTrial(tried, trial)));
}

/** The trials that at least one of the steps needs. */
export function trialsOf(steps: readonly { step: TriedStep }[]): Trial[] {
  return faults.flatMap(({ name, needs }) => {
    const own = steps.map(({ step }) => step).filter((step) => step.fault === name);
    return needs.filter((trial) => own.some((step) => trial.isNeededBy?.(step) ?? true));
  });
}

/** Runs all trials, and gives the answer of each by its name. */
export async function tryAll(tried: TriedEngine): Promise<Map<string, TrialAnswer>> {
  const together = tryScriptsTogether(tried, TRIALS);
  const answers = TRIALS.map(async (trial) => {
    if ('script' in trial.how) await together;
    return [trial.name, await tryOne(tried, trial)] as const;
  });
  return new Map(await Promise.all(answers));
}

/** Runs one trial. Never rejects. */
export function tryOne(tried: TriedEngine, trial: Trial): Promise<TrialAnswer> {
  return requireTrial(tried, trial).then(
    () => ({ answer: 'yes' }),
    (error: unknown) => ({ answer: error instanceof NotPossibleError ? 'no' : 'unknown', obstacle: messageOf(error) }),
  );
}

/**
 * Runs the scripts of these trials in one container, since Podman takes a second for each. If any fails, none is proven,
 * and each has to be tried alone.
 */
async function tryScriptsTogether(tried: TriedEngine, trials: readonly Trial[]): Promise<void> {
  const scripts = trials.flatMap((trial) => ('script' in trial.how ? [{ trial, script: trial.how.script }] : []));
  const script = scripts.map((one) => `(\n${one.script}\n)\niptables -F`).join('\n');
  await carryOut(tried, { name: 'all scripts', how: { script } }).then(
    () => scripts.forEach(({ trial }) => provenOn(tried.engine).add(trial)),
    () => undefined,
  );
}

/** Runs one trial. @throws NotPossibleError with the kernel's own message; EnvironmentError `TRIAL_FAILED`. */
async function requireTrial(tried: TriedEngine, trial: Trial): Promise<void> {
  const possible = provenOn(tried.engine);
  if (possible.has(trial)) return;
  try {
    await carryOut(tried, trial);
    possible.add(trial);
  } catch (error) {
    // An engine that is slow or gone says nothing of what it can do.
    if (!(error instanceof ChaosError && ['HELPER_FAILED', 'NOT_POSSIBLE_HERE'].includes(error.code))) {
      throw new EnvironmentError(`${trial.name} could not be tried: ${messageOf(error)}`, {
        code: 'TRIAL_FAILED',
        cause: error,
      });
    }
    throw new NotPossibleError(`${trial.name} is not possible here: ${messageOf(error)}`, { cause: error });
  }
}

async function carryOut({ engine, images, signal }: TriedEngine, trial: Trial): Promise<void> {
  // Loaded first, since an abort between the check of the signal and the wait for it would be missed.
  const run = await loadTrial(trial);
  signal?.throwIfAborted();
  const work = run(engine, images.names.tools);
  await Promise.race([work, ...(signal ? [once(signal, 'abort').then(() => signal.throwIfAborted())] : [])]);
}

async function loadTrial({ how }: Trial): Promise<(engine: Engine, image: string) => Promise<unknown>> {
  if ('script' in how)
    return ({ docker }, image) =>
      runHelper(docker, { image, runId: runLabelOf(newRunOwner(false)), script: how.script });
  return typeof how.run === 'string' ? (await import('./inject/registry.js')).TRIAL_RUNS[how.run] : how.run;
}
