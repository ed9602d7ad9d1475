import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../core/errors.js';
import { freshSeed } from '../../core/random.js';
import { assertComparable, differencesFrom } from './baseline-subject.js';
import { compareWithBaseline } from './baseline.js';
import {
  applyConfiguration,
  isWhole,
  matrixFromText,
  parseMatrix,
  settingLabel,
  type Configuration,
  type Dimension,
  type PlannedCell,
} from './matrix.js';
import { refuseTooManyRounds } from './most-rounds.js';
import { newCampaign, takeUp } from './new-campaign.js';
import { planCampaign, planStored } from './plan.js';
import { DEFAULT_MAX_REGRESSION, parseMaxRegression, type MaxRegression } from './regression.js';
import { listRepeats } from './repeats.js';
import { resumeCommand } from './resume.js';
import { DEFAULT_RUNS } from './sample-size.js';
import { missingRounds } from './schedule.js';
import { findSettledLoad } from './settled-load.js';
import { CampaignStore, readCampaign, readCampaignDirectory } from './store.js';
import { parseRequest, type Request, type RequestOptions } from '../request/request.js';
import type { Campaign } from './campaign.js';
import { writeScenario } from '../../run/output/write-scenario.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadToRun, type Choices } from '../../scenario/file/to-run.js';
import { requireSameCluster } from '../../targets/shared/identity.js';
import { locateBaseline, writableBaseline } from './save-baseline.js';
import { refuseFilesElsewhere, refuseSourceElsewhere } from './queue/spread-options.js';
import { resolveChoices } from '../request/choices.js';
import { parseScenario } from '../../scenario/file/load.js';
import { refuseMasked } from '../../scenario/file/stored.js';
import { applySources, keepOriginals, readOriginals, refuseNeedless, restoreOriginalsFrom } from './originals.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { assertPlacedAlike, listVariants } from './placements.js';

export interface CampaignCommandOptions extends RequestOptions, Pick<Choices, 'userStack'> {
  runs?: number | undefined;
  out: string;
  seed?: number | undefined;
  matrix?: string[] | undefined;
  /** File of a stored campaign to compare with. */
  baseline?: string | undefined;
  /** File for the new baseline; true: the default path. */
  saveBaseline?: string | true | undefined;
  maxRegression?: string | undefined;
  /** Directory of an interrupted campaign. */
  resume?: string | undefined;
  /** Gets the progress of fetching the releases that `config` names. */
  log?: ((line: string) => void) | undefined;
  /** The number of scenarios, if there are several. */
  among?: number | undefined;
  /** File for the JUnit report. */
  junit?: string | undefined;
  json: boolean;
}

/** A campaign that can begin. */
export interface CheckedCampaign {
  campaign: Campaign;
  cells: PlannedCell[];
  /** The campaign to compare with. */
  baseline: { file: string; campaign: Campaign } | null;
  /** The file for the new baseline. */
  saveTo: string | null;
  maxRegression: MaxRegression;
  /** All rounds and their repeats have been run. */
  isComplete: boolean;
  /** Creates the directory, or opens that of a campaign that goes on. */
  openStore: () => Promise<CampaignStore>;
}

/**
 * Reads and checks everything that a campaign needs. Starts and creates nothing. With a target it is called twice:
 * what depends on the user's cluster is checked once that is known, as `userStack`.
 * @throws UsageError for anything invalid or contradictory.
 */
export async function checkCampaign(
  name: string | undefined,
  options: CampaignCommandOptions,
  request?: Request,
): Promise<CheckedCampaign> {
  const { target, stack, execution } = request ?? (await parseRequest(options));
  const { userStack } = options;
  if (options.runs === 0) throw new UsageError('expected --runs of at least 1, got 0', { code: 'RUNS' });
  const maxRegression =
    options.maxRegression === undefined ? DEFAULT_MAX_REGRESSION : parseMaxRegression(options.maxRegression);
  if (options.maxRegression !== undefined && (options.baseline ?? options.saveBaseline) === undefined) {
    throw new UsageError('expected --baseline FILE with --max-regression: there is nothing to compare with', {
      code: 'BASELINE_MISSING',
    });
  }
  if (options.resume !== undefined) refuseNeedless(name, [options.resume]);
  const isKnown = !target || userStack !== undefined;
  const choices = { ...(await resolveChoices({ ...stack, userStack }, { log: options.log })), awaitsCluster: !isKnown };
  const found = await (options.resume === undefined
    ? begin(name, options, choices)
    : resume(
        options.resume,
        options.runs,
        userStack,
        name === undefined ? undefined : await loadToRun(await findScenario(name), choices),
      ));
  const { campaign } = found;
  const baseline = isKnown ? await readBaseline(found, options.baseline) : null;
  // With the seeds of the baseline, each round has its fault at the same point of the HA loop as one there.
  const seeds = baseline?.campaign.cells.flatMap(({ rounds }) => rounds.map(({ seed }) => seed)) ?? [];
  if (seeds.length > 0 && (options.seed ?? options.resume) === undefined) campaign.seed = Math.min(...seeds);
  if (baseline) campaign.initialWritesPerSecond ??= findSettledLoad(baseline.campaign);
  const saveTo = isKnown ? await writableBaseline(options.saveBaseline, campaign) : null;
  const isComplete =
    campaign.cells.every(({ rounds }) => missingRounds(rounds, campaign.runs).length === 0) &&
    listRepeats(campaign, baseline && compareWithBaseline(campaign, baseline.campaign, baseline.file, maxRegression))
      .length === 0;
  if (!isComplete) {
    requireProject(campaign, options.resume, target);
    refuseSourceElsewhere(execution, campaign.patroniSource);
    for (const { scenario } of found.cells) refuseFilesElsewhere(execution, scenario.stack);
  }
  return { ...found, baseline, saveTo, maxRegression, isComplete };
}

/** A campaign on a compose project goes on there, with a new permission. @throws UsageError `RESUME` */
function requireProject(campaign: Campaign, directory: string | undefined, target: Request['target']): void {
  const isOnProject = campaign.projectOptions !== undefined;
  if (directory === undefined || isOnProject === (target !== undefined)) return;
  const message = isOnProject
    ? `expected ${campaign.projectOptions?.split(' ')[0]} with --resume: the campaign runs on your own cluster`
    : 'expected --resume without --compose or --ssh: the campaign runs on stacks of our own';
  throw new UsageError(message, {
    code: 'RESUME',
    hint: resumeCommand('campaign', directory, campaign.projectOptions),
  });
}

async function readBaseline({ campaign, cells }: PreparedParts, path: string | undefined) {
  if (path === undefined) return null;
  const file = locateBaseline(path, campaign);
  const stored = await readCampaign(file);
  assertComparable(campaign, stored, file, cells[0]?.scenario.isBuiltIn);
  if (cells.some((cell) => listVariants(cell).length > 1)) assertPlacedAlike(stored, file);
  return { file, campaign: stored };
}

type PreparedParts = Pick<CheckedCampaign, 'campaign' | 'cells' | 'openStore'>;

async function begin(
  name: string | undefined,
  options: CampaignCommandOptions,
  choices: Choices,
): Promise<PreparedParts> {
  if (name === undefined) {
    throw new UsageError('expected the name of a scenario, a file, or --resume DIR, got nothing', {
      code: 'NOTHING_TO_RUN',
      hint: 'Run `patroni-chaos list --all` to see all scenarios. Put the name before --matrix.',
    });
  }
  const file = await findScenario(name);
  const dimensions = parseMatrix(options.matrix ?? []);
  refuseChosenTwice(dimensions, choices);
  const [runs, seed] = [options.runs ?? DEFAULT_RUNS, options.seed ?? freshSeed()];
  refuseTooManyRounds(runs, dimensions);
  const resolved = new Map<Configuration, Choices>();
  const load = async (configuration: Configuration) => {
    const own = await resolveChoices(applyConfiguration(choices, configuration), { log: options.log });
    resolved.set(configuration, own);
    return loadToRun(file, own);
  };
  const cells = await planCampaign(load, dimensions, choices.awaitsCluster);
  if (!choices.awaitsCluster) await recordConfigurations(cells, resolved);
  // The first configuration stands for the campaign.
  const scenario = await load(Object.fromEntries(dimensions.filter(isWhole).map((one) => [one.name, one.values[0]])));
  const campaign = newCampaign(scenario, cells, { runs, seed, dimensions });
  if (options.among !== undefined) campaign.among = options.among;
  const openStore = async () => {
    const store = CampaignStore.create(options.out, scenario.name, campaign.seed, new Date(campaign.startedAt));
    keepOriginals(campaign, scenario, cells);
    await writeScenario(store, scenario);
    return store;
  };
  return { campaign, cells, openStore };
}

/** Gives each cell the record of its configuration. `resolved` has the choices of each whole one. */
async function recordConfigurations(cells: PlannedCell[], resolved: Map<Configuration, Choices>): Promise<void> {
  for (const cell of cells) {
    const [, choices] = [...resolved].find(([one]) => isDeepStrictEqual({ ...cell.chosen, ...one }, cell.chosen)) ?? [];
    // The rules have to see the cell's own settings in the place of the files' lines.
    const own = Object.entries(cell.chosen).filter(([name]) => !isWhole({ name }));
    const { userOptions } = cell.scenario;
    const set = [...own.map(([name, value]) => `${settingLabel(name)}=${value}`), ...(userOptions?.set ?? [])];
    const scenario = set.length > 0 ? { ...cell.scenario, userOptions: { ...userOptions, set } } : cell.scenario;
    cell.configuration = await choices?.recordConfiguration?.(scenario);
  }
}

/** @throws UsageError `MATRIX_INVALID` */
function refuseChosenTwice(dimensions: readonly Dimension[], choices: Choices): void {
  const set = dimensions.find(({ name }) => name in (choices.settings ?? {}));
  if (set)
    throw new UsageError(`expected ${settingLabel(set.name)} in either --set or --matrix, got both`, {
      code: 'MATRIX_INVALID',
    });
  const twice = dimensions.filter(isWhole).find(({ name }) => Reflect.get(choices, name) !== undefined);
  if (!twice) return;
  if (twice.name === 'stack')
    throw new UsageError('expected your files either with --config or in --matrix config=…, got both', {
      code: 'MATRIX_INVALID',
      hint: 'Leave out --config (or --stack), and name every side in the matrix: `--matrix config=now.yml,new.yml`',
    });
  const message = `expected either --${twice.name} or --matrix ${twice.name}=…, got both`;
  throw new UsageError(message, { code: 'MATRIX_INVALID' });
}

/** Reads the campaign from its directory. Only --runs may be changed. `given` has the values that the directory lacks. */
async function resume(
  directory: string,
  runs: number | undefined,
  userStack: Choices['userStack'],
  given: Scenario | undefined,
): Promise<PreparedParts> {
  const campaign = takeUp(await readCampaignDirectory(directory), runs, directory);
  const file = join(directory, 'scenario.yaml');
  const originals = await (given
    ? restoreOriginalsFrom(given, campaign, directory)
    : readOriginals(campaign, directory));
  const loaded = await parseScenario(originals.scenario, file);
  const { scenario } = loaded;
  const [begun, now] = [scenario.stack.project, userStack?.project];
  if (begun && now) await requireSameCluster({ directory, project: begun }, now);
  if (userStack) Object.assign(scenario.stack, { settings: userStack.settings, project: userStack.project });
  const dimensions = matrixFromText(campaign.matrix);
  if (runs !== undefined) refuseTooManyRounds(runs, dimensions);
  const cells = await planStored(applySources(campaign, originals.sources), scenario, file);
  const suggest = (what: string): string => `Give ${what} beside --resume.`;
  for (const cell of cells) refuseMasked({ ...loaded, scenario: cell.scenario }, suggest);
  if (userStack) requireUnchanged(campaign, newCampaign(scenario, cells, { ...campaign, dimensions }));
  const openStore = (): Promise<CampaignStore> => {
    if (given) keepOriginals(campaign, scenario, cells);
    return Promise.resolve(new CampaignStore(directory));
  };
  return { campaign, cells, openStore };
}

/** @throws UsageError `RESUME` for a compose project that differs from the one that the campaign began on. */
function requireUnchanged(begun: Campaign, now: Campaign): void {
  const differs = differencesFrom(now, begun);
  if (differs.length === 0) return;
  throw new UsageError(`the cluster is not as it was when the campaign began:\n${differs.join('\n')}`, {
    code: 'RESUME',
    hint: 'Begin a new campaign, or undo the change.',
  });
}
