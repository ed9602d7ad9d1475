import { hideInParameter, hideInSetting } from '../../cluster/components/patroni/written-secrets.js';
import { hideInStack } from '../../cluster/topology/mask-stack.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { hideInSql, hideInText, hideInUrl, hideInWords, hideNamed, hideValue } from '../../core/secrets/input.js';
import { mapTexts, type TextPath } from '../../core/secrets/map-texts.js';

/** The secrets of a scenario. A run uses the original, and all that is stored, judged or shown is made of the masked copy. */

const PROSE = ['title', 'description', 'act', 'hazard', 'reference'];
const PARAMETER_PAIR = /(postgresql\.parameters\.([\w.]+)\s*=\s*)(.*?)(?=[\s,]+[a-z][\w.-]*\s*=|$)/gis;

/** Returns a copy of a scenario, or of some of its keys, with `[hidden]` for each secret. */
export function maskScenario<Data extends object>(scenario: Data): Data {
  return mapTexts(scenario, (path, text) =>
    PROSE.includes(String(path[0]))
      ? text.replaceAll(/\S*(?:=|:\/\/)\S+/g, hideNamed)
      : hideInScenario(scenario, path, text),
  );
}

/** Returns the paths of the values that a run would need, and that are masked. */
export function listMaskedValues(scenario: object): TextPath[] {
  const paths: TextPath[] = [];
  mapTexts(scenario, (path, text) => {
    // These only repeat the command line.
    const isNeeded = path[0] !== 'serviceOption' && path[0] !== 'userOptions';
    if (isNeeded && text.includes(HIDDEN) && hideInScenario(scenario, path, text) !== undefined) paths.push(path);
    return undefined;
  });
  return paths;
}

/** Hides the secrets of one or several settings of `--set`. */
export function hideInSet(pairs: string): string {
  return pairs.replace(PARAMETER_PAIR, (_all, before: string, name: string, value: string) => {
    return before + hideInParameter(name, value);
  });
}

/** Undefined at a path that is for no secret. */
function hideInScenario(scenario: object, path: TextPath, text: string): string | undefined {
  const [key, inner, ...rest] = path;
  if (key === 'clients' || (key === 'stack' && inner === 'clients')) return hideInClient(scenario, path, text);
  if (key === 'stack') return hideInStack(path.slice(1), text);
  if (key === 'change') return inner === 'before' || inner === 'after' ? hideInStack(rest, text) : undefined;
  if (key === 'serviceOption') return inner === 'app' ? hideInText(text) : hideInUrl(text);
  if (key === 'userOptions') return inner === 'set' ? hideInSet(text) : undefined;
  return key === 'steps' ? hideInStep(scenario, path, text) : undefined;
}

function hideInClient(scenario: object, path: TextPath, text: string): string | undefined {
  const [key = '', ...names] = listNames(path.slice(path.indexOf('clients') + 1));
  if (key === 'url') return hideInUrl(text);
  if (key === 'command') return hideInCommand(scenario, path, text);
  if (key === 'stored') return hideInSql(text);
  if (key === 'answer') return hideNamed(text);
  return ['headers', 'env', 'body', 'settings'].includes(key) ? hideValue(names.at(-1) ?? '', text) : undefined;
}

function hideInStep(scenario: object, path: TextPath, text: string): string | undefined {
  const names = listNames(path);
  if (names.includes('configure')) return hideInSetting(names.slice(names.indexOf('configure') + 1), text);
  const key = names.at(-1) ?? '';
  if (key === 'sql' || (key === 'undo' && readAt(scenario, [...path.slice(0, -1), 'sql']) !== undefined))
    return hideInSql(text);
  if (key === 'exec' || key === 'undo') return hideInCommand(scenario, path, text);
  return names.includes('output') || names.includes('waitForLog') ? hideNamed(text) : undefined;
}

/** A command is a script, or a list of words. */
function hideInCommand(scenario: object, path: TextPath, text: string): string | undefined {
  const [words, index] = [readAt(scenario, path.slice(0, -1)), path.at(-1)];
  return Array.isArray(words) ? hideInWords(words.map(String))[Number(index)] : hideInText(text);
}

function listNames(path: TextPath): string[] {
  return path.filter((step) => typeof step === 'string');
}

function readAt(data: object, path: TextPath): unknown {
  return path.reduce<unknown>((value, step) => Reflect.get(value as object, step), data);
}
