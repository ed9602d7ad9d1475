import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { UsageError } from '../../core/errors.js';
import { ownTexts } from '../../core/secrets/commands.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { mapTexts, readAt, type TextPath } from '../../core/secrets/map-texts.js';
import { keepOriginal, readOriginal } from '../../core/secrets/originals.js';
import { YamlSource } from '../../core/yaml/source.js';
import { fileOfScenario, scenarioFiles } from './files.js';
import type { LoadedScenario } from './load.js';
import { maskScenario, PROSE } from './mask.js';
import type { Scenario } from './schema.js';

/** A stored scenario is masked. The values that it lacks are in the state directory, under the id in `originals`. */

/** These are not needed for a run, or only repeat the command line. */
const UNNEEDED = [...PROSE, 'serviceOption', 'userOptions', 'filesSay'];

/** The rounds of a campaign share one file. */
const idsByValues = new Map<string, string>();

/** Returns the masked copy that a file may hold, and keeps the values that it lacks. @throws as keepOriginal */
export function prepareToStore<Data extends object>(scenario: Data): Data {
  const masked = maskScenario(scenario);
  const hidden = listHidden(masked).filter((path) => !String(readAt(scenario, path)).includes(HIDDEN));
  if (hidden.length === 0) return masked;
  const values = JSON.stringify(hidden.map((path) => [formatKey(masked, path), readAt(scenario, path)]));
  const id = idsByValues.getOrInsertComputed(values, () => randomUUID());
  keepOriginal(`scenario ${id}`, values);
  return { ...masked, originals: id };
}

/** Gives a stored scenario the values that this machine has kept of it. */
export function restoreOriginals(stored: unknown): unknown {
  const id = readAt(stored, ['originals']);
  if (typeof id !== 'string') return stored;
  const values = new Map(JSON.parse(readOriginal(`scenario ${id}`) ?? '[]') as [string, string | number][]);
  const { originals: _id, ...rest } = stored as Record<string, unknown>;
  return mapTexts(rest, (path, text) => (text.includes(HIDDEN) ? values.get(formatKey(rest, path)) : undefined));
}

/** Gives a stored scenario the values of `given`, from which it was made. */
export function restoreFrom<Data>(stored: Data, given: Scenario): Data {
  const masked = maskScenario(given);
  return mapTexts(stored, (path, text) =>
    text.includes(HIDDEN) && readAt(masked, path) === text ? (readAt(given, path) as string | number) : undefined,
  );
}

/** With a step's line in the key, a step that the user has moved never gets the command of another. */
function formatKey(scenario: object, path: TextPath): string {
  return JSON.stringify([path, path[0] === 'steps' ? readAt(scenario, [...path.slice(0, 2), 'at']) : null]);
}

function listHidden(scenario: unknown): TextPath[] {
  const paths: TextPath[] = [];
  mapTexts(scenario, (path, text) => {
    if (text.includes(HIDDEN)) paths.push(path);
    return undefined;
  });
  return paths;
}

/** Reads the commands and the other texts of the built-in scenarios, once. Reports may show those. */
export function learnOwnTexts(): void {
  if (ownTexts.size > 0) return;
  for (const file of scenarioFiles().values()) {
    const text = readFileSync(file, 'utf8');
    if (!/\b(?:sql|exec|\w*command|pre_promote|before_stop|callbacks|[a-z]+\.[a-z_]+):|password/i.test(text)) continue;
    const data: unknown = parse(text);
    mapTexts(data, (path, one) => {
      const list = readAt(data, path.slice(0, -1));
      ownTexts.add(Array.isArray(list) && ['exec', 'undo'].includes(String(path.at(-2))) ? list.join(' ') : one);
      return undefined;
    });
  }
}

/**
 * Refuses to run a scenario that lacks a value, as the copy in a run's directory does on another machine.
 * @throws UsageError `SECRET_MISSING` with the name and the place of each such value
 */
export function refuseMasked(
  { scenario, file, source: text }: LoadedScenario,
  suggest = (given: string): string => `Give ${given} instead.`,
): void {
  const paths = listHidden(scenario).filter(([key, inner]) => !UNNEEDED.includes(String(key)) && inner !== 'changes');
  if (paths.length === 0) return;
  const source = new YamlSource(file, text);
  const lines = paths.map((path) => {
    const { line, column } = source.at(path);
    const place = source.get(path) === readAt(scenario, path) ? `${file}:${line}:${column}: ` : '';
    const key = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`)).join('');
    return `${place}expected the real value of ${key.slice(1)}, got ${HIDDEN}`;
  });
  const { name, serviceOption, clientsOption, userOptions } = scenario;
  const { writtenIn = fileOfScenario(name) === undefined ? 'your original file' : name } = scenario;
  const options = [
    clientsOption !== undefined && `--clients ${clientsOption}`,
    serviceOption && (serviceOption.app === undefined ? 'your --url' : 'your --app and --url'),
    userOptions?.set?.some((pair) => pair.includes(HIDDEN)) && 'your --set',
  ].filter(Boolean);
  const given = [writtenIn, options.join(', ')].filter(Boolean).join(' with ');
  throw new UsageError(lines.join('\n'), {
    code: 'SECRET_MISSING',
    hint: `Reports hold none of your commands, SQL and secrets, and this machine has no copy. ${suggest(given)}`,
  });
}
