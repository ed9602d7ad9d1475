import { existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.js';
import { writeWhole } from '../../core/output.js';
import { plural } from '../../core/units.js';
import { adviseRounds } from './needed-rounds.js';
import { DEFAULT_MAX_REGRESSION, type MaxRegression } from './regression.js';
import { LEAST_FOR_COMPARISON } from './sample-size.js';
import { readCampaign } from './store.js';
import { campaignSchema, type Campaign, type CampaignResult, type Cell } from './campaign.js';
import { requireReplaceable } from '../../core/replaceable.js';

const DEFAULT_FILE = join('reports', 'baseline.json');
const DEFAULT_FOLDER = join('reports', 'baselines');

/** For a campaign in a series, the options name a folder with one file for each scenario. */
export function locateBaseline(path: string, { scenario, among }: Campaign): string {
  return among === undefined ? path : join(path, `${scenario}.json`);
}

/**
 * Resolves and checks the file of --save-baseline before the first round; null without the option.
 * @throws UsageError `BASELINE_TAKEN` if the file holds another scenario; and as requireReplaceable.
 */
export async function writableBaseline(asked: string | true | undefined, campaign: Campaign): Promise<string | null> {
  if (asked === undefined) return null;
  const { scenario, among } = campaign;
  const byDefault = among === undefined ? DEFAULT_FILE : DEFAULT_FOLDER;
  const file = locateBaseline(asked === true ? byDefault : asked, campaign);
  requireReplaceable(file, 'baseline', '--save-baseline');
  if (existsSync(file) && statSync(file).size > 0) {
    const there = await readCampaign(file);
    if (there.scenario !== scenario) {
      throw new UsageError(`${file} is the baseline of ${there.scenario}, not of ${scenario}`, {
        code: 'BASELINE_TAKEN',
        hint: 'Name another file: --save-baseline FILE.',
      });
    }
  }
  try {
    mkdirSync(dirname(file), { recursive: true });
  } catch (error) {
    throw new EnvironmentError(`cannot create ${dirname(file)}: ${messageOf(error)}`, {
      code: 'BASELINE_WRITE',
      cause: error,
    });
  }
  return file;
}

/** Stores the measurements if they are fit for a baseline. */
export async function saveBaseline(
  file: string,
  result: CampaignResult,
  max: MaxRegression = DEFAULT_MAX_REGRESSION,
): Promise<{ isSaved: boolean; message: string }> {
  const obstacle = findObstacle(file, result);
  if (obstacle !== null) return { isSaved: false, message: `The baseline ${file} was not written: ${obstacle}` };
  // Derived results are left out: a later version may derive them differently.
  const saved = campaignSchema.parse({ ...result, cells: result.cells.map(keepDecided) });
  await writeWhole(file, `${JSON.stringify(saved, null, 2)}\n`);
  const [counted, { done }] = [saved.cells.reduce((sum, cell) => sum + countMeasured(cell), 0), result.counts];
  const advice = adviseRounds(result, saved, max).text;
  return { isSaved: true, message: `${file} is now the baseline: ${counted} of ${done} rounds count. ${advice}` };
}

function keepDecided(cell: Cell): Cell {
  return { ...cell, rounds: cell.rounds.filter(({ verdict }) => verdict !== 'inconclusive') };
}

function countMeasured({ rounds }: Cell): number {
  return rounds.filter(({ leftOut }) => leftOut === null).length;
}

function findObstacle(
  file: string,
  { state, counts, analysis, comparison, cells, runs }: CampaignResult,
): string | null {
  if (state !== 'complete') return 'the campaign is not complete';
  if (analysis.some(({ counts: own }) => own.busy > 0 && own.counted < Math.min(own.asked, LEAST_FOR_COMPARISON)))
    return `the machine was so busy that fewer than ${LEAST_FOR_COMPARISON} rounds of a configuration count`;
  if (counts.fail + counts.error > 0 || counts.counted === 0)
    return `a baseline needs passed and measured rounds, but ${counts.counted === 0 ? 'nothing was measured' : 'not every round passed'}`;
  const least = Math.min(runs, LEAST_FOR_COMPARISON);
  if (counts.inconclusive > 0 && cells.some((cell) => countMeasured(keepDecided(cell)) < least))
    return `a baseline needs ${plural(least, 'decided round')} of each configuration, and ${counts.inconclusive} of ${counts.done} could not be decided`;
  // A change that is still in doubt would otherwise become the standard, step by step.
  if (comparison && comparison.outcome !== 'none' && isSameFile(file, comparison.baseline))
    return 'the campaign did not pass its comparison with that file (to accept the change, save it without --baseline)';
  return null;
}

function isSameFile(file: string, other: string): boolean {
  const [a, b] = [file, other].map((path) => statSync(path, { throwIfNoEntry: false }));
  return a !== undefined && a.dev === b?.dev && a.ino === b.ino;
}
