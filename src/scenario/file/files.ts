import { readdirSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { scenariosDirectory } from '../../core/paths.js';

const EXTENSION = '.yaml';

/** These folders are part of their scenarios' names. The others only group the catalogue by subject. */
const NAMED_FOLDERS = ['planted', 'track-record'];

/** The package's own folder does not change, and is searched for each name. */
let builtIn: Map<string, string> | undefined;

/**
 * The files of the scenarios in a folder by their names, sorted: `leader-kill`. Those outside the catalogue come last,
 * with their folder's name: `planted/async-loss`.
 */
export function scenarioFiles(directory = scenariosDirectory()): ReadonlyMap<string, string> {
  return directory === scenariosDirectory() ? (builtIn ??= filesIn(directory)) : filesIn(directory);
}

function filesIn(directory: string): Map<string, string> {
  // The clusters of our own tests have YAML files too, such as their answers.
  const isOfTests = (file: string): boolean => directory === scenariosDirectory() && file.startsWith(`tests${sep}`);
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith(EXTENSION) && !isOfTests(file),
  );
  const nameOf = (file: string): string =>
    NAMED_FOLDERS.includes(dirname(file)) ? file.slice(0, -EXTENSION.length) : basename(file, EXTENSION);
  const depth = (name: string): number => name.split('/').length;
  const entries = files.map((file) => [nameOf(file), join(directory, file)] as const);
  return new Map(entries.toSorted(([a], [b]) => depth(a) - depth(b) || a.localeCompare(b)));
}

/** The file of the scenario with this name, given with or without its folder. */
export function fileOfScenario(name: string, directory = scenariosDirectory()): string | undefined {
  const ending = `/${name}${EXTENSION}`;
  const files = [...scenarioFiles(directory).values()].filter((file) => `/${file}`.endsWith(ending));
  return files.find((file) => `/${relative(directory, file)}`.endsWith(ending));
}
