import type { HistoryEvent } from '../../history/events.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadScenarioFile, scenarioFrom, type Chosen } from '../../scenario/file/load.js';
import type { ScenarioInput } from '../../scenario/file/schema.js';
import type { Packages, Suite } from '../../infra/images/packages.js';
import type { ReplicationMode } from '../../cluster/topology/replication-modes.js';
import type { RunOutcome } from './outcome.js';
import { prepareAndRun } from './prepare-and-run.js';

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
  /** Real drivers in the same run, as `--clients` names them: `all`. Their results are in `result.clients`. */
  clients?: string | undefined;
  /** Leave the stack running; `patroni-chaos down` removes it. Default: false. */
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
export function runScenario(scenario: string | ScenarioInput, options: RunScenarioOptions = {}): Promise<RunOutcome> {
  const { replication, suite, versions, patroniSource, clients } = options;
  return prepareAndRun(() => load(scenario, { replication, suite, versions, patroniSource, clients }), options);
}

async function load(scenario: string | ScenarioInput, chosen: Chosen) {
  const options = { ...chosen, checksVersions: true };
  if (typeof scenario !== 'string') return (await scenarioFrom(scenario, options)).scenario;
  return (await loadScenarioFile(await findScenario(scenario), options)).scenario;
}
