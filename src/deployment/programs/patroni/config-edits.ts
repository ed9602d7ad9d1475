import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { maskPlaceholders, placeholderIn, unmask } from '../../../cluster/source/placeholders.js';
import { Findings, Section, type Place } from '../../../cluster/source/section.js';
import { locateLine, type ConfigCommand } from '../../../cluster/source/source.js';
import type { SourceLine } from '../../../cluster/source/origin.js';
import { isHarmless } from '../../../cluster/topology/changes.js';
import { isMapping } from '../../../cluster/topology/pass-through-settings.js';
import { SCALAR_NAMES } from '../../../cluster/components/patroni/dynamic-config.js';
import { patched, valueAt, withValue } from '../../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../../cluster/components/patroni/pyyaml.js';
import { sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import { dropUnknownValues } from '../../../cluster/components/patroni/source/unknown-values.js';

/** What `patronictl edit-config`, or a request for /config, does to the dynamic configuration. See patroni/ctl.py. */

export interface ConfigEdit {
  /** Null removes a key. */
  values: Mapping;
  /** The path whose value `values` replaces as a whole. Without it, they are merged into what is there. */
  replaces?: readonly string[];
  /** Returns the line that a person edits to change a value. */
  locate: (path: readonly string[]) => SourceLine;
}

interface ParsedCommand {
  edits: ConfigEdit[];
  /** The cluster that it names. */
  scope?: string | undefined;
  /** It changes nothing unless a person confirms. */
  asks?: boolean;
}

const TEXT = { type: 'string' } as const;
const EDIT_CONFIG_OPTIONS = {
  set: { ...TEXT, short: 's', multiple: true },
  pg: { ...TEXT, short: 'p', multiple: true },
  apply: TEXT,
  replace: TEXT,
  force: { type: 'boolean' },
  quiet: { type: 'boolean', short: 'q' },
} as const;
const CURL_OPTIONS = {
  request: { ...TEXT, short: 'X' },
  data: { ...TEXT, short: 'd' },
  'data-raw': TEXT,
  'data-binary': TEXT,
  json: TEXT,
} as const;
const DYNAMIC_KEYS = new Set([...SCALAR_NAMES, 'postgresql', 'slots', 'ignore_slots', 'standby_cluster']);

/** Returns the edits of the commands that are certain to run, in their order. Each other command becomes a doubt. */
export async function readConfigEdits(
  commands: readonly ConfigCommand[],
  scope: string,
  findings: Findings,
): Promise<ConfigEdit[]> {
  const edits: ConfigEdit[] = [];
  for (const command of commands) {
    const parsed = await parseCommand(command);
    const names = [scope, parsed?.scope ?? ''].filter((name) => name !== '' && !placeholderIn(name));
    if (new Set(names).size > 1) continue;
    const known = parsed?.edits.flatMap((edit) => dropSizing(edit) ?? []) ?? [];
    const isRead = parsed !== undefined && known.length === parsed.edits.length;
    const about = { at: `${command.path}:${command.line}`, was: 'edit-config', name: 'edit-config' };
    if (isRead && !command.isConditional && !parsed.asks) {
      edits.push(...known);
      findings.changes.push({ ...about, why: 'the twin starts with this change', kind: 'equivalent', routine: false });
      continue;
    }
    findings.changes.push({
      ...about,
      why: `not read: it changes the dynamic configuration, ${isRead ? 'but may not run' : 'with values that no file shows'}`,
      kind: 'unread',
      overrules: ['dynamic'],
      changesSettings: true,
      option: '--show-config FILE',
    });
  }
  return edits;
}

/** Returns the dynamic configuration after these edits. A value stands at the last edit that sets it. */
export function applyConfigEdits(initial: Section, edits: readonly ConfigEdit[], findings: Findings): Section {
  if (edits.length === 0) return initial;
  const values = edits.reduce((before, { values: own, replaces }) => {
    if (replaces === undefined) return patched(before, own);
    return patched(replaces.length === 0 ? {} : patched(before, withValue({}, replaces, null)), own);
  }, initial.values);
  const locate = (path: readonly string[]): Place => {
    const line = findConfigEdit(edits, path)?.locate(path);
    return line ? findings.locate({ path: line.path, text: '' }, line.line) : initial.place(...path);
  };
  return new Section(values, locate, findings);
}

/** Returns the last edit that decides a setting. */
export function findConfigEdit(edits: readonly ConfigEdit[], path: readonly string[]): ConfigEdit | undefined {
  return edits.findLast(
    ({ values, replaces }) =>
      replaces?.every((key, index) => key === path[index]) || (path.length > 0 && valueAt(values, path) !== undefined),
  );
}

/** Undefined if a value is unknown, unless it only sizes PostgreSQL. */
function dropSizing(edit: ConfigEdit): ConfigEdit | undefined {
  const dropped = new Findings();
  const values = dropUnknownValues(edit.values, () => ({ at: '', exact: '' }), dropped);
  const isKnown = dropped.changes.every(isHarmless) && !/\{\{[^{}"]*\}\}/.test(JSON.stringify(values));
  return isKnown ? { ...edit, values } : undefined;
}

/** Returns the paths of the files from which these commands take their changes. */
export async function listEditFiles(commands: readonly ConfigCommand[]): Promise<string[]> {
  const paths: string[] = [];
  for (const command of commands) {
    const readFile: ConfigCommand['readFile'] = async (name) => {
      const file = await command.readFile(name);
      if (file) paths.push(file.path);
      return file;
    };
    await parseCommand({ ...command, readFile });
  }
  return paths;
}

async function parseCommand(command: ConfigCommand): Promise<ParsedCommand | undefined> {
  const { words } = command;
  const curl = words.findIndex((word) => basename(word) === 'curl');
  if (curl >= 0) return parseRequest(words.slice(curl + 1), command);
  const start = words.indexOf('edit-config');
  return start < 0 ? undefined : parseEditConfig(words.slice(start + 1), command);
}

async function parseEditConfig(args: string[], command: ConfigCommand): Promise<ParsedCommand | undefined> {
  const parsed = tryArguments(args);
  if (!parsed || parsed.positionals.length > 1) return undefined;
  const { set = [], pg = [], apply, replace, force } = parsed.values;
  const pairs = [...set, ...pg.map((pair) => `postgresql.parameters.${pair.trimStart()}`)];
  const edits = [
    ...(replace === undefined ? [] : [await readEditFile(replace, command, [])]),
    ...(apply === undefined ? [] : [await readEditFile(apply, command)]),
    ...pairs.map((pair) => parsePair(pair, command)),
  ];
  // Without any change, patronictl opens an editor.
  if (edits.length === 0 || !edits.every((edit) => edit !== undefined)) return undefined;
  const [scope] = parsed.positionals;
  // An unknown word could hold further options.
  return scope?.includes('{{') ? undefined : { edits, scope, asks: !force };
}

function tryArguments(args: string[]) {
  try {
    return parseArgs({ args, options: EDIT_CONFIG_OPTIONS, allowPositionals: true });
  } catch {
    return undefined;
  }
}

function parsePair(pair: string, { path, line }: ConfigCommand): ConfigEdit | undefined {
  const [, key, text = ''] = /^([^=]+)=(.*)$/s.exec(pair) ?? [];
  const yaml = tryPyYaml(maskPlaceholders(text));
  if (key === undefined || !yaml) return undefined;
  // The name of a parameter may have dots.
  const [, parameter] = /^postgresql\.parameters\.(.+)/.exec(key.trim()) ?? [];
  const replaces = parameter === undefined ? key.trim().split('.') : ['postgresql', 'parameters', parameter];
  return { values: withValue({}, replaces, unmask(yaml.value) ?? null), replaces, locate: () => ({ path, line }) };
}

async function parseRequest(args: string[], command: ConfigCommand): Promise<ParsedCommand | undefined> {
  const { values } = parseArgs({ args, options: CURL_OPTIONS, strict: false });
  const body = values.data ?? values['data-raw'] ?? values['data-binary'] ?? values.json;
  if (typeof body !== 'string' || (values.request !== 'PATCH' && values.request !== 'PUT')) return undefined;
  const replaces = values.request === 'PUT' ? [] : undefined;
  const edit = body.startsWith('@')
    ? await readEditFile(body.slice(1), command, replaces)
    : parseDocument(body, () => command, replaces);
  // Other programs have a /config too.
  return edit && Object.keys(edit.values).some((key) => DYNAMIC_KEYS.has(key)) ? { edits: [edit] } : undefined;
}

async function readEditFile(
  path: string,
  command: ConfigCommand,
  replaces?: readonly string[],
): Promise<ConfigEdit | undefined> {
  // No source shows a command's standard input.
  const file = path === '-' ? undefined : await command.readFile(path);
  return file && parseDocument(file.text, (line) => locateLine(file, line), replaces);
}

function parseDocument(
  text: string,
  locate: (line: number) => SourceLine,
  replaces?: readonly string[],
): ConfigEdit | undefined {
  const yaml = tryPyYaml(maskPlaceholders(text));
  if (!yaml || !isMapping(yaml.value)) return undefined;
  return {
    values: sectionOf(unmask(yaml.value)),
    ...(replaces && { replaces }),
    locate: (path) => locate(yaml.at(path).line),
  };
}
