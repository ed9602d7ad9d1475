import { basename } from 'node:path';
import { SCALAR_NAMES } from '../components/patroni/dynamic-config.js';
import { DCS_SECTIONS, memberName, pathOfVariable, withEnvironment } from '../components/patroni/node-config.js';
import { parsePyYaml } from '../components/patroni/pyyaml.js';
import { scalarText, sectionOf, type Mapping } from '../components/patroni/values.js';
import { withNewNames } from '../components/patroni/versions.js';
import { UsageError } from '../core/errors.js';
import { readUserText } from '../core/user-text.js';
import { variablesOf, type EnvEntry } from './env-file.js';
import { fillIn, maskPlaceholders, placeholderIn, unmask } from './placeholders.js';
import { Section, type Findings, type Place } from './section.js';

/** The user's files about Patroni. */
export interface PatroniFiles {
  /** Each node's own configuration. */
  nodes: Section[];
  /** The output of `patronictl show-config`. */
  shown: Section | undefined;
}

interface Text {
  path: string;
  /** Its name in the list of differences. */
  label: string;
  text: string;
}

const INVALID = { code: 'IMPORT_PATRONI' };

/**
 * Reads patroni.yml files and the output of `patronictl show-config`, which it tells apart by their keys.
 * @throws UsageError `IMPORT_PATRONI`
 */
export async function readPatroniFiles(
  { patroni, showConfig }: { patroni: readonly string[]; showConfig: string | undefined },
  envFiles: readonly EnvEntry[][],
  findings: Findings,
): Promise<PatroniFiles> {
  const env = envFiles.flat();
  const paths = [...new Set([...patroni, ...(showConfig === undefined ? [] : [showConfig])])];
  const texts = await Promise.all(
    paths.map(async (path): Promise<Text> => {
      const isUnique = paths.filter((other) => basename(other) === basename(path)).length === 1;
      return { path, label: isUnique ? basename(path) : path, text: await readUserText(path, 'a patroni.yml') };
    }),
  );
  const [shown, second] = texts.filter((one) => isDynamic(parse(one, env).values, one.path) || one.path === showConfig);
  if (second)
    throw new UsageError(`${second.path}:1:1: expected one output of patronictl show-config, got a second`, INVALID);
  const own = texts.filter((one) => one !== shown);
  const nodes = pairWithEnv(own, envFiles).map(([text, entries]) => nodeSection(text, entries, findings));
  refuseStrangers(nodes);
  findings.refuseProblems();
  for (const { name, file, line } of env.filter((entry) => isUnread(entry.name, texts)))
    findings.changes.push({
      at: `${basename(file)}:${line}`,
      was: name,
      why: 'left out: Patroni does not read this variable',
    });
  return { nodes: nodes.filter(({ keys }) => keys.length > 0), shown: shown && fileSection(shown, env, findings) };
}

function isUnread(name: string, texts: readonly Text[]): boolean {
  if (!name.startsWith('PATRONI_') || /_(USERNAME|PASSWORD|OPTIONS)$/.test(name) || pathOfVariable(name)) return false;
  return name === 'PATRONI_CONFIGURATION' ? false : !texts.some(({ text }) => text.includes(name));
}

/** Env files apply to all nodes, unless several set PATRONI_NAME: then each of those is one node. */
function pairWithEnv(texts: readonly Text[], envFiles: readonly EnvEntry[][]): [Text | undefined, EnvEntry[]][] {
  const named = envFiles.filter((entries) => 'PATRONI_NAME' in variablesOf(entries));
  if (named.length < 2) return (texts.length > 0 ? texts : [undefined]).map((text) => [text, envFiles.flat()]);
  if (texts.length > 1 && texts.length !== named.length)
    throw new UsageError(
      `expected one patroni.yml, or one for each of ${named.length} env files, got ${texts.length}`,
      INVALID,
    );
  return named.map((own, index) => [
    texts[index] ?? texts[0],
    envFiles.filter((one) => one === own || !named.includes(one)).flat(),
  ]);
}

function nodeSection(text: Text | undefined, env: readonly EnvEntry[], findings: Findings): Section {
  // Patroni reads this variable only without a file, and then no other.
  const whole = text ? undefined : env.findLast(({ name }) => name === 'PATRONI_CONFIGURATION');
  if (whole) {
    const { file: path, line, value } = whole;
    return fileSection({ path, label: basename(path), text: '\n'.repeat(line - 1) + value }, env, findings);
  }
  const file = fileSection(text ?? { path: '', label: '', text: '' }, env, findings);
  const settings = env.flatMap((entry) => {
    const path = entry.value === '' ? undefined : pathOfVariable(entry.name);
    return path ? [{ ...entry, path }] : [];
  });
  const locate = (path: readonly string[]): Place => {
    const entry = settings.findLast((one) => path.every((key, index) => one.path[index] === key));
    if (!entry) return file.place(...path);
    return { at: `${basename(entry.file)}:${entry.line}`, exact: `${entry.file}:${entry.line}:1` };
  };
  return new Section(withEnvironment(file.values, variablesOf(env)), locate, findings);
}

function fileSection(text: Text, env: readonly EnvEntry[], findings: Findings): Section {
  const { values, at, replaced } = parse(text, env);
  for (const { key, line } of replaced)
    findings.changes.push({
      at: `${text.label}:${line}`,
      was: key,
      why: 'left out: the key stands twice, and the last one wins',
    });
  const locate = (path: readonly string[]): Place => {
    const { line, column } = at(path);
    return { at: `${text.label}:${line}`, exact: `${text.path}:${line}:${column}` };
  };
  for (const [path, was] of placeholdersOf(values))
    findings.changes.push({ at: locate(path).at, was, why: 'not filled in: the twin does without it', routine: true });
  return new Section(values, locate, findings);
}

/** Only those in braces: a password may look like one of the others. */
function placeholdersOf(value: unknown, path: string[] = []): [path: string[], placeholder: string][] {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([key, each]) => placeholdersOf(each, [...path, key]));
  return (scalarText(value).match(/\$\{\w+\}|\{\{ *[\w.]+ *\}\}/g) ?? []).map((found) => [path, found]);
}

/** What a parser's message would not explain. Each pattern ends where the trouble begins. */
const TRAPS: readonly [RegExp, string][] = [
  [/^[^#'"]*?(?=[\u00a0\u2007\u202f])/, 'expected a plain space, got a no-break space, as copied from a web page'],
  [/^[^#'"]*?(?=[\u2000-\u200b\u3000\ufeff])/, 'expected a plain space, got an invisible character of Unicode'],
  [/^[^#'"]*?: +(?=[‘’“”„])/, 'expected plain quotes, got typographic ones'],
  [
    /^ *(?=\{[%#]|<%[^=]|\{\{-? *(if|range|end|with)\b)/,
    'expected YAML, got a statement of a template: import the rendered file',
  ],
  [/^(?=\$\{\w+\} *$)/, 'expected YAML, got a placeholder: fill in the variable, here or with --env-file'],
];

function parse({ path, text }: Text, env: readonly EnvEntry[]) {
  const filled = fillIn(text, variablesOf(env));
  for (const [index, line] of filled.split('\n').entries()) {
    for (const [pattern, message] of TRAPS) {
      const before = pattern.exec(line)?.[0];
      if (before !== undefined) throw new UsageError(`${path}:${index + 1}:${before.length + 1}: ${message}`, INVALID);
    }
  }
  const parsed = parsePyYaml(path, maskPlaceholders(filled));
  return { ...parsed, values: sectionOf(unmask(parsed.value)) };
}

function isDynamic(values: Mapping, path: string): boolean {
  const has = (section: unknown, keys: readonly string[]): boolean => keys.some((key) => key in sectionOf(section));
  if (has(values, ['bootstrap', 'scope', 'restapi', ...DCS_SECTIONS])) return false;
  if (has(values['postgresql'], ['name', 'listen', 'connect_address', 'data_dir', 'authentication'])) return false;
  if (has(withNewNames(values), [...SCALAR_NAMES, 'slots', 'standby_cluster'])) return !('name' in values);
  if (has(values, ['postgresql', 'tags'])) return Object.keys(values).join() === 'postgresql';
  if (Object.keys(values).join() === 'name') return false;
  throw new UsageError(
    `${path}:1:1: expected a patroni.yml, with postgresql: or bootstrap:, or the output of patronictl show-config, got neither`,
    INVALID,
  );
}

/** The files must be those of different members of one cluster. */
function refuseStrangers(nodes: readonly Section[]): void {
  const scopes = nodes.map(({ values }) => scalarText(values['scope']));
  const scope = scopes.find((one) => one !== '');
  const names = nodes.map(({ values }) => memberName(values));
  for (const [index, node] of nodes.entries()) {
    const name = names[index];
    if (scopes[index] && scopes[index] !== scope)
      node.refuse('scope', `expected the files of one cluster, got the scopes ${scope} and ${scopes[index]}`);
    if (name !== undefined && placeholderIn(name) === undefined && names.indexOf(name) < index)
      node.refuse('name', `expected one file for each node, got a second one for ${name}`);
  }
}
