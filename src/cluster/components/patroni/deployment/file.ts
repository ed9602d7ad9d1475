import { basename } from 'node:path';
import { SCALAR_NAMES } from '../dynamic-config.js';
import {
  DCS_SECTIONS,
  memberName,
  pathOfVariable,
  withEnvironment,
} from '../node-config.js';
import { scalarText, sectionOf, type Mapping } from '../values.js';
import { withNewNames } from '../versions.js';
import { UsageError } from '../../../../core/errors.js';
import { envFilesOfHosts, variablesOf, type EnvEntry } from '../../../deployment/env-file.js';
import type { HostFacts } from '../../../deployment/host-facts.js';
import {
  fileSection,
  INVALID,
  mergedSection,
  parse,
  readTexts,
  type PatroniPath,
  type Text,
} from './source.js';
import { fillIn, placeholderIn } from '../../../deployment/placeholders.js';
import { Section, type Findings, type Place } from '../../../deployment/section.js';

/** The user's files about Patroni. */
export interface PatroniFiles {
  /** Each node's own configuration. */
  nodes: Section[];
  /** The output of `patronictl show-config`. */
  shown: Section | undefined;
  /** Only of files on this machine: their texts, and the variables of each node. */
  texts?: Text[];
  envOfNodes?: EnvEntry[][];
}

/**
 * Reads patroni.yml files and the output of `patronictl show-config`, which it tells apart by their keys.
 * @throws UsageError `IMPORT_PATRONI`
 */
export async function readPatroniFiles(
  { patroni, showConfig }: { patroni: readonly PatroniPath[]; showConfig: string | undefined },
  envFiles: readonly EnvEntry[][],
  findings: Findings,
): Promise<PatroniFiles> {
  const env = envFiles.flat();
  const paths = [...new Set([...patroni, ...(showConfig === undefined ? [] : [showConfig])])];
  const texts = await readTexts(paths);
  const [shown, second] = texts
    .flatMap((own) => (own.length === 1 ? own : []))
    .filter((one) => isDynamic(parse(one, env).values, one.path) || one.path === showConfig);
  if (second)
    throw new UsageError(`${second.path}:1:1: expected one output of patronictl show-config, got a second`, INVALID);
  const own = texts.filter(([first]) => first !== shown);
  const pairs = pairWithEnv(own, envFiles);
  const nodes = pairs.map(([text, entries]) => nodeSection(text, entries, findings));
  findings.refuseProblems();
  for (const { name, file, line } of env) {
    const why = whyUnread(name, own.length > 0);
    if (why && !texts.flat().some(({ text }) => text.includes(name)))
      findings.changes.push({ at: `${basename(file)}:${line}`, was: name, why: `left out: ${why}` });
  }
  return {
    nodes: nodes.filter(({ keys }) => keys.length > 0),
    shown: shown && fileSection(shown, env, findings),
    texts: texts.flat(),
    envOfNodes: pairs.map(([, entries]) => entries),
  };
}

/** As `readPatroniFiles`, for what the hosts have told. */
export function patroniFilesOf({ nodes, saved }: HostFacts, findings: Findings): PatroniFiles {
  return {
    nodes: nodes.map(({ files, env }) => nodeSection(files, env, findings)),
    shown: saved && fileSection(saved, [], findings),
  };
}

function whyUnread(name: string, hasFile: boolean): string | undefined {
  if (name === 'Environment') return 'a line of a systemd unit; write it as NAME=value';
  if (name === 'SPILO_CONFIGURATION') return 'import the postgres.yml that Spilo makes of it';
  if (name === 'PATRONI_CONFIGURATION') return hasFile ? 'Patroni reads it only without a file' : undefined;
  if (!name.startsWith('PATRONI_') || /_(USERNAME|PASSWORD|OPTIONS)$/.test(name) || pathOfVariable(name))
    return undefined;
  return 'Patroni does not read this variable';
}

/**
 * Env files apply to all nodes, unless each node has one in a folder of its own, or several set PATRONI_NAME or fill in
 * one `name:`. Each of those is one node. @throws UsageError
 */
export function pairWithEnv<File extends Pick<Text, 'path' | 'text'>>(
  texts: readonly File[][],
  envFiles: readonly EnvEntry[][],
): [File[], EnvEntry[]][] {
  const byFolder = envFilesOfHosts(texts, envFiles);
  if (byFolder) return texts.map((own, index) => [own, byFolder[index]?.flat() ?? []]);
  const lines = texts
    .flat()
    .flatMap(({ text }) => /^name:[^#\n]*/m.exec(text)?.[0] ?? [])
    .join('\n');
  const all = variablesOf(envFiles.flat());
  const nameWith = (variable: string, value = ''): string => fillIn(lines, { [variable]: value });
  const naming = new Set(
    envFiles
      .flat()
      .filter(({ name, value }) => nameWith(name, value) !== nameWith(name, all[name]))
      .map(({ name }) => name),
  );
  const named = envFiles.filter((entries) => entries.some(({ name }) => name === 'PATRONI_NAME' || naming.has(name)));
  if (named.length < 2) return (texts.length > 0 ? texts : [[]]).map((text) => [text, envFiles.flat()]);
  if (texts.length > 1 && texts.length !== named.length)
    throw new UsageError(
      `expected one patroni.yml, or one for each of ${named.length} env files, got ${texts.length}`,
      INVALID,
    );
  // Where the files name the same nodes, their order does not matter.
  const byName = texts.map((own) => {
    const name = /^name: *["']?([^\s"'#]+)/m.exec(own.map(({ text }) => text).join('\n'))?.[1];
    return named.find((entries) => name !== undefined && variablesOf(entries)['PATRONI_NAME'] === name);
  });
  const matched = [...new Set(byName)].filter((entries) => entries !== undefined);
  return (matched.length === named.length ? matched : named).map((own, index) => [
    texts[index] ?? texts[0] ?? [],
    envFiles.filter((one) => one === own || !named.includes(one)).flat(),
  ]);
}

/** The configuration that a Patroni makes of its files and variables. */
export function nodeSection(texts: readonly Text[], env: readonly EnvEntry[], findings: Findings): Section {
  // Patroni reads this variable only without a file, and then no other.
  const whole = texts.length > 0 ? undefined : env.findLast(({ name }) => name === 'PATRONI_CONFIGURATION');
  if (whole) {
    const { file: path, line, value } = whole;
    return fileSection({ path, label: basename(path), text: '\n'.repeat(line - 1) + value }, env, findings);
  }
  const file = mergedSection(texts, env, findings);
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
export function refuseStrangers(nodes: readonly Section[]): void {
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
