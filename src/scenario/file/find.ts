import { access, readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { distance } from 'fastest-levenshtein';
import { UsageError } from '../../core/errors.js';
import { scenariosDirectory } from '../../core/paths.js';
import { TRACK_RECORD } from './bug.js';
import { fileOfScenario, scenarioFiles } from './files.js';
import { loadScenarioFile, type LoadedScenario } from './load.js';
import { suggestScenarios } from './suggest.js';
import { nearest } from '../../core/nearest.js';

export { fileOfScenario, scenarioFiles };

/** The names of the scenarios in a folder, as `scenarioFiles` has them. */
export function scenarioNames(directory = scenariosDirectory()): Promise<string[]> {
  return Promise.resolve([...scenarioFiles(directory).keys()]);
}

/**
 * The file of a scenario, by name or by path. For a scenario in a subfolder, its name works without that of the
 * subfolder.
 * @throws UsageError `SCENARIO_UNKNOWN` with the nearest names.
 */
export async function findScenario(nameOrPath: string, directory = scenariosDirectory()): Promise<string> {
  const known = fileOfScenario(nameOrPath, directory);
  if (known !== undefined) return known;
  if (await exists(nameOrPath)) return nameOrPath;
  const more = await suggestInstead(nameOrPath, await scenarioNames(directory));
  throw new UsageError(`expected the name of a scenario or the path of a .yaml file, got ${nameOrPath}${more}`, {
    code: 'SCENARIO_UNKNOWN',
    hint: 'Run `patroni-chaos list --all` to see all scenarios.',
  });
}

/** The end of the message about an unknown scenario. For a path, the user's own files come before the catalogue. */
async function suggestInstead(typed: string, names: readonly string[]): Promise<string> {
  const folder = dirname(typed);
  const files = (await readdir(folder).catch(() => [])).filter((file) => YAML.test(file));
  const stem = basename(typed).replace(YAML, '');
  const same = files.find((file) => file.replace(YAML, '') === stem);
  if (!typed.includes('/') && !YAML.test(typed))
    return same ? `: did you mean ${same}?` : suggestScenarios(typed, names);
  const [file] = same ? [same] : nearest(basename(typed), files);
  const other = file ? join(folder, file) : names.find((name) => distance(name, stem) <= 1);
  return `: there is no such file${other ? `; did you mean ${other}?` : ''}`;
}

const YAML = /\.ya?ml$/;

/** All scenarios of a folder. @throws UsageError `SCENARIO_INVALID` for the first invalid one. */
export async function loadScenarios(directory = scenariosDirectory()): Promise<LoadedScenario[]> {
  return Promise.all([...scenarioFiles(directory).values()].map((file) => loadScenarioFile(file)));
}

/** Whether a scenario is one that should pass with today's versions: no planted bug, and none of the track record. */
export function isInCatalogue({ tags }: { tags: readonly string[] }): boolean {
  return !tags.includes('planted') && !tags.includes(TRACK_RECORD);
}

async function exists(path: string): Promise<boolean> {
  try {
    await access(path);
    return true;
  } catch {
    return false;
  }
}
