import { resolve } from 'node:path';
import { asChaosError, ChaosError, InterruptedError } from '../core/errors.js';
import { freshSeed } from '../core/random.js';
import type { HistoryEvent } from '../history/events.js';
import { runScenario as carryOut } from '../run/run.js';
import { findScenario } from '../scenario/find.js';
import { loadScenarioFile, scenarioFrom, type Chosen } from '../scenario/load.js';
import type { ScenarioInput } from '../scenario/schema.js';
import { pinSource } from '../scenario/to-run.js';
import { provideImages } from '../setup/stack-images.js';
import type { Packages, Suite } from '../images/packages.js';
import type { ReplicationMode } from '../topology/replication-modes.js';
import { imageNeeds, resolveStack } from '../topology/resolve-stack.js';
import { makeReady } from './make-ready.js';
import type { RunOutcome } from './outcome.js';

/** How to run a scenario. The defaults are those of the command line. */
export interface RunScenarioOptions {
  /**
   * The folder of the run directories: `<out>/<scenario>/<time>-<seed>/`. Default: `reports` in the working directory.
   */
  out?: string | undefined;
  /**
   * Seed for choosing targets; the same seed chooses the same targets. Default: a new one, which the result contains.
   */
  seed?: number | undefined;
  /** `fast`, `production` or `reference`, instead of the scenario's own profile. */
  profile?: string | undefined;
  /** `async`, `sync`, `strict`, `two-standbys` or `quorum`, instead of the scenario's own replication mode. */
  replication?: ReplicationMode | undefined;
  /** The Debian release that the programs come from: `bullseye`, `bookworm`, `trixie` or `forky`. */
  suite?: Suite | undefined;
  /** Programs from another release than `suite`: `{ patroni: 'forky' }`. */
  versions?: Packages['versions'];
  /** A git checkout of Patroni in the place of its package: `../patroni`, or `../patroni@v4.1.0`. */
  patroniSource?: string | undefined;
  /** Leave the stack running; `npx patroni-chaos down` removes it. Default: false. */
  keep?: boolean | undefined;
  /** Aborting it ends the run cleanly: faults are healed, the stack is taken down, the reports are written. */
  signal?: AbortSignal | undefined;
  /** Called with each event when it is recorded. */
  onEvent?: ((event: HistoryEvent) => void) | undefined;
  /** Called with each line of progress during set-up. */
  log?: ((line: string) => void) | undefined;
  /**
   * Allow installing packages and starting an engine when there is none (Debian and Ubuntu, as root). Default: false.
   */
  install?: boolean | undefined;
}

/**
 * Runs a scenario on a real stack, from bring-up to report.
 * @param scenario The name of a scenario of this package (`leader-kill`), the path of a YAML file, or the scenario
 *   itself.
 * @returns The result (`result.verdict`, `result.timings` …), all events, the run's directory with its reports, and in
 *   `failure` why the run ended early, if it did. A violated expectation is a verdict, not an exception.
 * @throws ChaosError with `exitCode` 64: the scenario is wrong, the message lists all problems; 3: the run could not
 *   begin (no Docker engine, images cannot be built), with a `hint`; 130: `signal` was aborted before the run began.
 */
export async function runScenario(
  scenario: string | ScenarioInput,
  options: RunScenarioOptions = {},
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
    return await prepareAndRun(scenario, { ...options, signal: interrupted.signal });
  } catch (error) {
    throw asChaosError(error);
  } finally {
    signal?.removeEventListener('abort', interrupt);
  }
}

async function prepareAndRun(
  scenario: string | ScenarioInput,
  options: RunScenarioOptions & { signal: AbortSignal },
): Promise<RunOutcome> {
  const { out = 'reports', seed = freshSeed(), profile, keep = false, install = false, onEvent } = options;
  const { replication, suite, versions, patroniSource, log = () => undefined, signal } = options;
  const loaded = await load(scenario, { replication, suite, versions, patroniSource });
  const { stack } = loaded;
  if (profile !== undefined) stack.profile = profile;
  await pinSource(loaded);
  const { topology, settings } = await resolveStack(stack);
  signal.throwIfAborted();
  const { engine, images } = await makeReady({ install, log, signal });
  await provideImages(engine, imageNeeds([{ topology, settings }]), { log, signal });
  const run = { scenario: loaded, topology, settings, engine, images, seed, out: resolve(out), keep, signal };
  return carryOut({ ...run, ...(onEvent ? { onEvent } : {}) });
}

async function load(scenario: string | ScenarioInput, chosen: Chosen) {
  const options = { ...chosen, checksVersions: true };
  if (typeof scenario !== 'string') return (await scenarioFrom(scenario, options)).scenario;
  return (await loadScenarioFile(await findScenario(scenario), options)).scenario;
}
