import { existsSync, statSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join, relative, resolve, sep } from 'node:path';
import { messageOf, UsageError } from '../../core/errors.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { parseResult } from '../../verdict/report/run-index/parse.js';
import type { Found, FoundRun } from '../../verdict/report/run-index/run-index.js';
import { applyRetraction } from '../../verdict/report/retracted.js';
import type { LoadedScenario } from '../../scenario/file/load.js';
import { profileName } from '../../cluster/topology/profile.js';
import { directoryName } from './directory.js';
import { findCampaigns, holdsCampaign } from './find-campaigns.js';
import { findChanges } from './find-changes.js';

/** Depth of `DIR/<scenario>/<run>/`. Campaigns and other folders that are not single runs lie deeper. */
const LEVELS = 2;

/**
 * Returns the campaigns, the changes and the run directories in some folders, up to two levels below each. Paths are relative to
 * `from`. Of several folders, some may have no run, such as the part of a suite whose machine failed; the index says
 * so.
 * @throws UsageError RUN_DIRECTORY_INVALID if no folder has a run, or a folder does not exist.
 */
export async function findRuns(folders: readonly string[], from: string): Promise<Found[]> {
  const found: Found[] = [];
  for (const folder of folders) {
    if (!existsSync(folder)) throw noRuns(folder, 'no such folder');
    const stored = [...(await findCampaigns(folder)), ...(await findChanges(folder))];
    const ofCommands = stored.map((one) => ({ ...one, path: pathFrom(from, one.path) }));
    const runs = [...(await runsBelow(folder, from)).map(markRetracted), ...ofCommands];
    found.push(...(runs.length > 0 ? runs : [{ path: pathFrom(from, folder), why: NO_RUN }]));
  }
  if (found.every((one) => 'why' in one && one.why === NO_RUN)) throw noRuns(folders.join(' '), NO_RUN);
  return withoutCopies(found);
}

/** A pass that a later release has retracted proves nothing. */
function markRetracted(found: Found): Found {
  if (!('result' in found)) return found;
  const result = applyRetraction(found.result);
  return result.isRetracted ? { ...found, isRetracted: true, result } : found;
}

/** As `findRuns` for one folder, which may have no run or not exist. The older runs of a scenario come first. */
async function runsBelow(folder: string, from: string): Promise<Found[]> {
  const found: Found[] = [];
  for (const directory of await runDirectories(folder, LEVELS)) found.push(await readRun(directory, from));
  return found;
}

type Scenarios = readonly Pick<LoadedScenario, 'scenario'>[];

const isConclusive = ({ verdict }: RunResult) => verdict === 'pass' || verdict === 'fail';
/** A run that broke off has measured only a part. */
const isWhole = ({ verdict, harness }: RunResult) => verdict === 'skipped' || 'final-read' in harness.phasesMs;

/** Of each scenario, the newest run in a folder that passed or failed, if it had the same profile and replication. */
export function conclusiveRuns(folder: string, scenarios: Scenarios, from: string): Promise<FoundRun[]> {
  return newestRuns(folder, scenarios, from, [isConclusive]);
}

/** As `conclusiveRuns`. A scenario without such a run has its newest one that was skipped or could not tell. */
export function tellingRuns(folder: string, scenarios: Scenarios, from: string): Promise<FoundRun[]> {
  return newestRuns(folder, scenarios, from, [isConclusive, isWhole]);
}

/** The newest run of each scenario, of the first of the kinds that it has runs of. */
async function newestRuns(
  folder: string,
  scenarios: Scenarios,
  from: string,
  kinds: readonly ((result: RunResult) => boolean)[],
): Promise<FoundRun[]> {
  const found = (await runsBelow(folder, from)).filter((run) => 'result' in run);
  return scenarios.flatMap(({ scenario: { name, stack } }) => {
    const own = found.filter(
      ({ result: { scenario, profile, replication } }) =>
        scenario === name && profileName(profile) === profileName(stack.profile) && replication === stack.replication,
    );
    const ofEachKind = kinds.map((isOfKind) => own.filter(({ result }) => isOfKind(result)));
    return ofEachKind.find(({ length }) => length > 0)?.slice(-1) ?? [];
  });
}

const NO_RUN = 'no run in it or two levels below';

function noRuns(folders: string, why: string): UsageError {
  return new UsageError(`expected a folder of runs, got ${folders}: ${why}`, {
    code: 'RUN_DIRECTORY_INVALID',
    hint: 'Use the --out directory of `patroni-chaos run`, or a run directory that it prints at the end.',
  });
}

/** A run that has just ended, in the form that `findRuns` returns. */
export function foundRun(result: RunResult, directory: string, from: string): FoundRun {
  return { path: pathFrom(from, directory), hasReport: existsSync(join(directory, 'report.html')), result };
}

/** Links (`latest`) are skipped, and so are the rounds of a campaign. */
async function runDirectories(folder: string, levels: number): Promise<string[]> {
  if (isRun(folder)) return [folder];
  if (levels === 0 || !existsSync(folder) || holdsCampaign(folder)) return [];
  const entries = await readdir(folder, { withFileTypes: true });
  const below = entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(folder, name));
  return (await Promise.all(below.sort().map((path) => runDirectories(path, levels - 1)))).flat();
}

/** Whether a folder is a run directory. */
export function isRun(directory: string): boolean {
  return existsSync(join(directory, 'run.json')) || existsSync(join(directory, 'history.ndjson'));
}

async function readRun(directory: string, from: string): Promise<Found> {
  const path = pathFrom(from, directory);
  const file = join(directory, 'run.json');
  if (!existsSync(file) || statSync(file).size === 0) return judgeUnfinished(directory, from);
  try {
    const parsed = parseResult(await readFile(file, 'utf8'));
    return 'result' in parsed ? foundRun(parsed.result, directory, from) : { path, why: parsed.why };
  } catch (error) {
    return { path, why: `run.json cannot be read: ${messageOf(error)}` };
  }
}

/** A run that was killed, that found the disk full or that still goes on counts as its history says. */
async function judgeUnfinished(directory: string, from: string): Promise<Found> {
  try {
    const { rejudge } = await import('./rejudge.js');
    return foundRun((await rejudge(directory)).result, directory, from);
  } catch (error) {
    const why = `there is no run.json, and the history cannot be judged: ${messageOf(error)}`;
    return { path: pathFrom(from, directory), why };
  }
}

function pathFrom(from: string, directory: string): string {
  return relative(resolve(from), resolve(directory)).split(sep).join('/');
}

/** Drops copies: an artefact of a CI has a second copy of the run directory in place of the link `latest`. */
function withoutCopies(found: readonly Found[]): Found[] {
  const isCopy = (one: Found) => one.path.split('/').at(-1) === 'latest';
  const originals = new Set(found.filter((one) => !isCopy(one)).map(identityOf));
  return found.filter((one) => !isCopy(one) || !originals.has(identityOf(one)));
}

/** The path of a run as its result gives it. */
function identityOf(one: Found): string {
  if (!('result' in one)) return one.path;
  const { scenario, startedAt, seed } = one.result;
  const began = new Date(startedAt);
  return Number.isNaN(began.getTime()) ? one.path : `${scenario}/${directoryName(began, seed)}`;
}
