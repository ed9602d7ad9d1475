import { hideInSetting, hideInStack } from '../../cluster/topology/mask-stack.js';
import { ownTexts, rememberCommand, rememberVariable } from '../../core/secrets/commands.js';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { mapTexts, readAt, type TextPath } from '../../core/secrets/map-texts.js';
import { rememberPasswords, rememberPrivate, rememberUrl } from '../../core/secrets/mask.js';
import { isSecretName, maskPasswords } from '../../core/secrets/places.js';
import { listPatronictlWords } from '../steps/command-step.js';

/** A run uses the original scenario. All that is stored, judged or shown is made of the masked copy. */

export const PROSE = ['title', 'description', 'act', 'hazard', 'reference'];
const PARAMETER_PAIR = /(postgresql\.parameters\.([\w.]+)\s*=\s*)(.*?)(?=[\s,]+[a-z][\w.-]*\s*=|$)/gis;
/** Every client sends these, and a report may need them. */
const PLAIN_HEADER = /^(?:content-type|accept|host|user-agent)$/i;
const JSON_FIELD = /"([^"]*)"\s*:\s*"((?:[^"\\]|\\.)*)"/g;
const FORM = /^[\w.%[\]-]+=/;

/** Returns a copy of a scenario, or of some of its keys, without the user's commands, SQL, variables and passwords. */
export function maskScenario<Data extends object>(scenario: Data): Data {
  return mapTexts(scenario, (path, text) => {
    const [key, inner, ...rest] = path;
    if (key === 'clients' || (key === 'stack' && inner === 'clients')) return hideInClient(scenario, path, text);
    if (key === 'stack') return hideInStack(path.slice(1), text);
    if (key === 'change') return inner === 'before' || inner === 'after' ? hideInStack(rest, text) : undefined;
    if (key === 'serviceOption') return inner === 'app' ? HIDDEN : rememberUrl(text);
    if (key === 'userOptions') return inner === 'set' ? hideInSet(text) : undefined;
    if (key === 'steps') return hideInStep(scenario, path, text);
    return PROSE.includes(String(key)) && !ownTexts.has(text) ? maskPasswords(text) : undefined;
  });
}

/** Hides the secrets of one or several settings of `--set`. */
export function hideInSet(pairs: string): string {
  return pairs.replace(PARAMETER_PAIR, (_all, before: string, name: string, value: string) => {
    return before + hideInSetting(['parameters', name], value);
  });
}

function hideInClient(scenario: object, path: TextPath, text: string): string | undefined {
  const [key = '', ...names] = path.slice(path.indexOf('clients') + 1).filter((step) => typeof step === 'string');
  const name = names.at(-1) ?? '';
  if (key === 'command' || key === 'stored') return hideCommand(readCommand(scenario, path));
  if (key === 'env' || (key === 'headers' && !PLAIN_HEADER.test(name))) return rememberVariable(name, text);
  if (key === 'url') return rememberUrl(text);
  if (key === 'body') return hideInBody(name, text);
  if (key === 'settings' && isSecretName(name)) return rememberVariable(name, text);
  return ['settings', 'answer'].includes(key) ? rememberPasswords(text) : undefined;
}

function hideInStep(scenario: object, path: TextPath, text: string): string | undefined {
  const names = path.filter((step) => typeof step === 'string');
  if (names.includes('configure')) return hideInSetting(names.slice(names.indexOf('configure') + 1), text);
  if (names.includes('expect') || names.includes('waitForLog'))
    return ownTexts.has(text) ? text : rememberPasswords(text);
  if (!['sql', 'exec', 'undo'].includes(names.at(-1) ?? '')) return undefined;
  const command = readCommand(scenario, path);
  if (ownTexts.has(command)) return text;
  const isFirst = names.at(-1) === 'exec' && ['exec', 0].includes(path.at(-1) ?? '');
  return [...(isFirst ? listPatronictlWords(command) : []), hideCommand(command)].join(' ');
}

/** A command is a script, or a list of words. */
function readCommand(scenario: object, path: TextPath): string {
  return [readAt(scenario, typeof path.at(-1) === 'number' ? path.slice(0, -1) : path)].flat().join(' ');
}

function hideCommand(command: string): string {
  rememberCommand(command);
  return HIDDEN;
}

/** A body is one value of a map, a form, or a text that we cannot read. A service may repeat each of its values. */
function hideInBody(name: string, text: string): string {
  if (name !== '') return rememberVariable(name, text);
  for (const [, key = '', value = ''] of text.matchAll(JSON_FIELD)) rememberVariable(key, value);
  const form = rememberUrl(`?${text}`).slice(1);
  return FORM.test(text) ? form : rememberPrivate(text);
}
