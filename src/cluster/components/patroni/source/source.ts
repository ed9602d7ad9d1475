import { isUtf8 } from 'node:buffer';
import { patched, valueAt } from '../node-config.js';
import { parsePatroniYaml } from '../pyyaml.js';
import { scalarText, sectionOf } from '../values.js';
import { UsageError } from '../../../../core/errors.js';
import { encodingError, REPLACEMENT } from '../../../../core/user-text.js';
import { isMapping } from '../../../topology/pass-through-settings.js';
import { variablesOf, type EnvEntry } from '../../../source/env-file.js';
import { PATRONI_FILE, refuseForeignFile, adviseOnTemplate } from '../../../source/foreign-files.js';
import { locateLine, type SourceFile } from '../../../source/source.js';
import { fillIn, maskPlaceholders, refuseStatements, unmask } from '../../../source/placeholders.js';
import { Section, type Findings, type Place } from '../../../source/section.js';
import { dropUnknownValues } from './unknown-values.js';
import { findTrap } from '../../../../core/yaml/traps.js';

export interface Text {
  path: string;
  /** Its name in the list of differences. */
  label: string;
  text: string;
}

export const INVALID = { code: 'IMPORT_PATRONI' };

const UNKNOWN_LINE = /^ *\{\{[^{}\n]*\}\} *$/gm;

/** The files of one node as one configuration. A value stands in the last file that has it. */
export function mergedSection(texts: readonly SourceFile[], env: readonly EnvEntry[], findings: Findings): Section {
  const files = texts.map((text) => fileSection(text, env, findings));
  // Patroni ends on such a file, even beside others in its directory.
  const empty = texts.find((file) => file.bytes && !isMapping(parse(file, env).value));
  if (empty) throw new UsageError(`${empty.path}:1:1: expected settings of Patroni, got a file without any`, INVALID);
  const values = files.map((file) => file.values).reduce(patched, {});
  for (const file of files.filter(({ values: { name } }) => typeof name === 'string' && name !== values['name']))
    file.note('name', {
      why: 'left out: a directory is one node, and its last file wins',
      option: '--patroni FILE for each node',
      kind: 'ignored',
    });
  const fileWith = (path: readonly string[]): Section | undefined =>
    files.findLast((one) => valueAt(one.values, path) !== undefined) ??
    (path.length > 0 ? fileWith(path.slice(0, -1)) : undefined);
  const locate = (path: readonly string[]): Place => {
    const file = fileWith(path);
    return file?.place(...path) ?? { at: 'not known', exact: 'not known' };
  };
  return new Section(values, locate, findings);
}

/** One file, with its variables filled in. */
export function fileSection(file: SourceFile, env: readonly EnvEntry[], findings: Findings): Section {
  const { values: written, at, replaced } = parse(file, env);
  for (const { key, line } of replaced)
    findings.changes.push({
      at: findings.locate(file, line).at,
      kind: 'ignored',
      was: key,
      why: 'left out: the key appears twice, and the last one wins',
    });
  const locate = (path: readonly string[]): Place => {
    const { line, column } = at(path);
    // A missing section belongs in the template, and not where the variable of its first line is set.
    const isMissing = valueAt(written, path.slice(0, 1)) === undefined;
    if (isMissing && file.renderedBy === 'Ansible' && locateLine(file, line).path !== file.path)
      return findings.locate({ ...file, origins: undefined }, 1);
    return findings.locate(file, line, column);
  };
  const values = file.renderedBy ? dropUnknownValues(written, locate, findings) : written;
  for (const [index, text] of (file.renderedBy ? file.text.split('\n') : []).entries())
    if (text.match(UNKNOWN_LINE))
      findings.changes.push({
        at: findings.locate(file, index + 1).at,
        was: text.trim(),
        why: 'left out: it is a placeholder for settings that are not known',
        kind: 'unread',
        overrules: ['patroni'],
      });
  for (const [path, was] of placeholdersOf(values))
    findings.changes.push({
      at: locate(path).at,
      was,
      why: 'not filled in: the twin does without it',
      kind: 'stand-in',
    });
  return new Section(values, locate, findings);
}

/** Only those in braces: a password may look like one of the others. */
function placeholdersOf(value: unknown, path: string[] = []): [path: string[], placeholder: string][] {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([key, each]) => placeholdersOf(each, [...path, key]));
  return (scalarText(value).match(/\$\{\w+\}|\{\{ *[\w.]+ *\}\}/g) ?? []).map((found) => [path, found]);
}

const TRAPS: readonly [RegExp, string][] = [
  [/^(?=\$\{\w+\} *$)/, 'expected YAML, got a placeholder: fill in the variable, here or with --env-file'],
];

/** By file, and by its text with the variables filled in. */
const PARSED = new WeakMap<SourceFile, Map<string, ReturnType<typeof parseFilled>>>();

/** Parses a file with its variables filled in. Positions are those in its text. @throws UsageError `IMPORT_PATRONI` */
export function parse(file: SourceFile | Text, env: readonly EnvEntry[]): ReturnType<typeof parseFilled> {
  const filled = fillIn(file.text, variablesOf(env));
  const known = PARSED.get(file) ?? new Map<string, never>();
  try {
    const parsed = known.get(filled) ?? parseFilled(file, filled);
    PARSED.set(file, new Map([...known, [filled, parsed]]));
    return parsed;
  } catch (error) {
    if (error instanceof UsageError && error.message.startsWith(`${file.path}:`))
      error.message = error.message.replace(/^.*?:(\d+)(?=:\d+: )/, (_all, number: string) => {
        const { path, line } = locateLine(file, Number(number));
        return `${path}:${line}`;
      });
    throw error;
  }
}

/** Returns a file's text with its variables filled in, and with plain words in place of unknown values. */
export function prepareText(file: SourceFile, env: readonly EnvEntry[]): string {
  return maskUnknown(file, fillIn(file.text, variablesOf(env)));
}

function maskUnknown({ renderedBy }: SourceFile, filled: string): string {
  return maskPlaceholders(renderedBy ? filled.replaceAll(UNKNOWN_LINE, '') : filled);
}

function parseFilled(file: SourceFile, filled: string) {
  const { path, text, bytes } = file;
  if (bytes && !isUtf8(bytes) && text.includes(REPLACEMENT))
    throw encodingError({ path, what: 'a patroni.yml', before: text.slice(0, text.indexOf(REPLACEMENT)) }, 'LATIN1');
  refuseForeignFile(text, path, PATRONI_FILE, INVALID.code);
  refuseStatements(text, path, INVALID.code, adviseOnTemplate(text, PATRONI_FILE));
  const trap = findTrap(filled, TRAPS);
  if (trap)
    throw new UsageError(`${path}:${trap.line}:${trap.column}: ${trap.message}`, {
      ...INVALID,
      advises: TRAPS.some(([, message]) => message === trap.message) ? ['--env-file'] : [],
    });
  const parsed = parsePatroniYaml(path, maskUnknown(file, filled));
  return { ...parsed, values: sectionOf(unmask(parsed.value)) };
}
