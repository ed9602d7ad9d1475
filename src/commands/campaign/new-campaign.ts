import { availableParallelism, hostname } from 'node:os';
import { parse, stringify } from 'yaml';
import { wallNow } from '../../core/clock.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { packagesOfRun } from '../../core/packages.js';
import { listPassThrough } from '../../cluster/topology/pass-through-settings.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { matrixAsText, type Dimension, type PlannedCell } from './matrix.js';
import type { Campaign } from './campaign.js';
import { dataOptionsOf } from '../../scenario/file/data.js';
import { refuseIfOwned, thisOwner } from './resume.js';
import { clientsOf } from '../../scenario/clients/schema.js';
import { formatServiceOptions } from '../../scenario/clients/service/options.js';
import { summarizeSetup } from './setup.js';
import { isUndecided } from './undecided.js';
import { maskScenario } from '../../scenario/file/mask.js';
import { maskStack } from '../../cluster/topology/mask-stack.js';
import { sumCommands } from './command-sums.js';

/** A campaign before its first round. */
export function newCampaign(
  original: Scenario,
  cells: readonly (Omit<PlannedCell, 'topology'> & Partial<PlannedCell>)[],
  { runs, seed, dimensions }: { runs: number; seed: number; dimensions: readonly Dimension[] },
): Campaign {
  const scenario = maskScenario(original);
  const { file, project, replication } = scenario.stack;
  // The first configuration may be the one without a load.
  const background = cells.map((cell) => cell.scenario.stack.background).find(Boolean);
  const clientNames = clientsOf(scenario.clients).map(({ name }) => name);
  const commandSums = sumCommands(original.steps);
  return {
    kind: 'campaign',
    schemaVersion: 1,
    scenario: scenario.name,
    title: scenario.title,
    profile: [...new Set(cells.map((cell) => cell.scenario.stack.profile))].join(', '),
    ...(replication && cells.every((cell) => cell.scenario.stack.replication === replication) && { replication }),
    ...packagesOfRun(scenario.stack),
    ...dataOptionsOf({ ...scenario.stack, background }, Object.keys(matrixAsText(dimensions))),
    ...(file === undefined ? {} : { stackFile: file }),
    ...(scenario.userOptions && { userOptions: scenario.userOptions }),
    ...(project ? { projectOptions: project.options } : {}),
    topology: project?.name ?? scenario.stack.topology,
    load: scenario.load,
    steps: scenario.steps,
    ...(commandSums !== undefined && { commandSums }),
    seed,
    schedule: 'balanced',
    variesPlacement: true,
    runs,
    matrix: matrixAsText(dimensions),
    ...(scenario.stack.routes ? { routes: scenario.stack.routes } : {}),
    ...(scenario.clientsOption === undefined ? {} : { clientsOption: scenario.clientsOption }),
    ...formatServiceOptions(scenario),
    ...(clientNames.length > 0 && { clientNames }),
    state: 'running',
    owner: thisOwner(),
    startedAt: wallNow().toISOString(),
    versions: null,
    host: hostname(),
    cores: availableParallelism(),
    cells: cells.map(({ name, chosen, settings, source, scenario: own, topology, configuration }) => ({
      name,
      chosen,
      // Two whole configurations may differ in what is no setting, and a baseline has to tell them apart.
      settings: {
        ...storedSettings(settings),
        ...(source !== undefined && { topology: own.stack.topology, ...chosen }),
      },
      ...(source !== undefined && { source: stringify(maskScenario(parse(source) as object)) }),
      ...(topology && { setup: summarizeSetup({ scenario: own, topology }) }),
      ...(configuration && { configuration }),
      rounds: [],
    })),
  };
}

/**
 * Resumes a stored campaign; `runs` may raise its number of rounds. Rounds that ended with an error of the harness are
 * run again, and so are the undecided rounds of a campaign that was complete.
 * @throws UsageError `CAMPAIGN_RUNNING` while another process runs it.
 */
export function takeUp(stored: Campaign, runs: number | undefined, directory: string): Campaign {
  if (stored.state === 'running') refuseIfOwned('campaign', directory, stored.owner);
  // Workers may go on with other versions: those of the rounds so far have to be known then.
  const versions = stored.versions ?? undefined;
  const repeatsUndecided = stored.state === 'complete' && stored.projectOptions === undefined;
  const cells = stored.cells.map((cell) => ({
    ...cell,
    rounds: cell.rounds
      .filter(({ verdict }) => verdict !== 'error')
      .map((round) => ({ versions, ...round, ...(repeatsUndecided && isUndecided(round) && { isToReplace: true }) })),
  }));
  return { ...stored, cells, runs: Math.max(stored.runs, runs ?? 0), state: 'running', owner: thisOwner() };
}

/** All settings by name; pass-through settings are stored as text. The packages are those of the whole campaign. */
function storedSettings({
  passThrough,
  packages: _packages,
  ...table
}: StackSettings): Campaign['cells'][number]['settings'] {
  return passThrough ? { ...table, ...listPassThrough(maskStack(passThrough)) } : table;
}
