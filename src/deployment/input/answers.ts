import { existsSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { isAlias, isNode, isScalar, parseDocument, type Document } from 'yaml';
import type { PlaceOptions, SourceOptions } from './options.js';
import { z } from 'zod';
import { didYouMean } from '../../core/nearest.js';
import { refusal, type YamlSource } from '../../core/yaml/source.js';
import { namesPlace } from '../../targets/place.js';
import { parseEntry, parseExtraVars, parseNodes, parseRunning, parseSite, parseWatchdog } from './parse-facts.js';
import { readUserText } from '../../core/user-text.js';
import { isBlock, parseBlock } from '../answer-block.js';
import { readYaml } from '../../core/yaml/read.js';
import { announceAccess } from '../../core/file-access.js';

/** The facts in the file of answers. Each is an option, written as `--nodes: 3` or `--running etcd: 3.5.16`. */

export const ANSWERS_FILE = 'audit-answers.yaml';

type Facts = Omit<SourceOptions, 'paths' | 'url'>;
type Options = SourceOptions &
  PlaceOptions & {
    acceptFile?: readonly string[] | undefined;
    stack?: string | undefined;
    compose?: string | undefined;
  };
/** Adds one value to the facts so far. `locate` makes a path relative to the file. */
type AddFact = (text: string, before: Facts, locate: (path: string) => string) => Facts;

const addFile =
  (
    key: 'inventory' | 'envFile' | 'patroni' | 'haproxy' | 'pgbouncer' | 'etcd' | 'keepalived' | 'vipManager',
  ): AddFact =>
  (text, before, locate) => ({ [key]: [before[key] ?? [], locate(text)].flat() });

const FACTS: Readonly<Record<string, AddFact>> = {
  '--watchdog': (text) => ({ watchdog: parseWatchdog(text) }),
  '--nodes': (text) => ({ nodes: parseNodes(text) }),
  '--entry': (text) => ({ entry: parseEntry(text) }),
  '--site': (text, { site }) => ({ site: parseSite(text, site) }),
  '--running': (text, { running }) => ({ running: parseRunning(text, running) }),
  '--extra-vars': (text, { extraVars }) => ({ extraVars: parseExtraVars(text, extraVars) }),
  '--cluster': (cluster) => ({ cluster }),
  '--show-config': (text, _before, locate) => ({ showConfig: locate(text) }),
  '--inventory': addFile('inventory'),
  '--env-file': addFile('envFile'),
  '--patroni': addFile('patroni'),
  '--haproxy': addFile('haproxy'),
  '--pgbouncer': addFile('pgbouncer'),
  '--etcd': addFile('etcd'),
  '--keepalived': addFile('keepalived'),
  '--vip-manager': addFile('vipManager'),
};

/**
 * Returns the options with the facts of the user's answers, which the command line overrules. `answersFile` is where
 * further ones belong. A running cluster and a stack file take none. @throws UsageError
 */
export async function addAnswers<Given extends Options>(
  options: Given,
  notify: (text: string) => void,
  workingDirectory = '.',
): Promise<Given & { answersFile?: string }> {
  if (namesPlace(options) || options.stack !== undefined) {
    if (!options.acceptFile && existsSync(ANSWERS_FILE))
      notify(
        `${ANSWERS_FILE} is not read for a running cluster or a stack file. To use its acceptances in an audit, add --accept-file ${ANSWERS_FILE}.`,
      );
    return options;
  }
  const folder = options.paths?.find((path) => statSync(path, { throwIfNoEntry: false })?.isDirectory());
  const usual = join(folder ?? workingDirectory, ANSWERS_FILE);
  announceAccess(usual, 'probe');
  const files = options.acceptFile ?? (existsSync(usual) ? [usual] : []);
  if (files[0] === usual && !options.acceptFile) notify(`Your answers: ${usual}`);
  let facts: Facts = {};
  for (const file of files) facts = mergeFacts(facts, await readFacts(file));
  return { ...mergeFacts(facts, options), acceptFile: files, answersFile: files.at(-1) ?? usual };
}

function mergeFacts<Later extends Facts>(earlier: Facts, later: Later): Later {
  const given = Object.fromEntries(Object.entries(later).filter(([, value]) => value !== undefined)) as Later;
  return {
    ...earlier,
    ...given,
    ...(earlier.running && { running: { ...earlier.running, ...later.running } }),
    ...(earlier.site && { site: { ...earlier.site, ...later.site } }),
    ...(earlier.extraVars && { extraVars: { ...earlier.extraVars, ...later.extraVars } }),
  };
}

/** Whether the file of answers takes that option. */
export function isAnswerable(flag: string): boolean {
  return flag in FACTS;
}

/** Whether an entry in the file of answers states a fact. No warning or part has such a name. */
export function isFact([key, value]: [string, unknown]): boolean {
  return key.startsWith('--') || isBlock(key, value);
}

/** @throws UsageError unless the file is a map. A file that has only comments left says nothing. */
export async function readAnswersFile(
  file: string,
): Promise<{ entries: [string, unknown][]; source: YamlSource; text: string }> {
  const text = await readUserText(file, 'a file of answers');
  const { value, source } = readYaml(text, z.record(z.string(), z.unknown()).nullish(), { file, code: 'ACCEPT' });
  return { entries: Object.entries(value ?? {}), source, text };
}

async function readFacts(file: string): Promise<Facts> {
  const { entries, source, text: yaml } = await readAnswersFile(file);
  // Ansible's own files are YAML 1.1, in which `no` is a switch.
  const document = parseDocument(yaml, { version: '1.1' });
  const locate = (path: string): string => {
    const found = isAbsolute(path) ? path : join(dirname(file), path);
    announceAccess(found, 'walk');
    if (path !== '' && existsSync(found)) return found;
    throw new InvalidArgumentError(`Expected a file, and ${found} is not there.`);
  };
  const facts: Facts = {};
  const problems = entries.flatMap(([key, value]) => {
    if (isBlock(key, value)) facts.stated = parseBlock(value, source);
    if (!key.startsWith('--')) return [];
    const [flag = '', name] = key.split(/\s+(.*)/s);
    const add = FACTS[flag];
    const flags = Object.keys(FACTS);
    const others = didYouMean(flag, flags) || `. There are: ${flags.join(', ')}`;
    if (!add) return { ...source.atKey([key]), message: `expected the option of a fact, got ${flag}${others}` };
    const isVariable = flag === '--extra-vars' && name !== undefined && value !== null;
    try {
      for (const text of listArguments(name, isVariable ? printVariable(document, key) : value))
        Object.assign(facts, add(text, facts, locate));
      return [];
    } catch (error) {
      if (!(error instanceof InvalidArgumentError)) throw error;
      return { ...source.at([key]), message: `${key}: ${error.message.replace(/^E/, 'e')}` };
    }
  });
  if (problems.length > 0) throw refusal(file, problems, 'ACCEPT');
  return facts;
}

/** Returns a bare word as it is written, so that 16.10 is not 16.1, and any other value as JSON. */
function printVariable(document: Document, key: string): string {
  const found = document.get(key, true);
  const node = isAlias(found) ? found.resolve(document) : found;
  if (isScalar(node) && node.type === 'PLAIN' && node.tag === undefined) return node.source ?? '';
  return JSON.stringify(isNode(node) ? node.toJS(document) : node);
}

/** Returns what would follow the option on a command line, once for each use. */
function listArguments(name: string | undefined, value: unknown): string[] {
  const print = (one: unknown): string => (typeof one === 'string' ? one : JSON.stringify(one ?? ''));
  if (value === null) throw new InvalidArgumentError('Expected a value, got none.');
  return name === undefined ? [value].flat().map(print) : [`${name}=${print(value)}`];
}
