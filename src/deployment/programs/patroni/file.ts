import { basename } from 'node:path';
import { SCALAR_NAMES } from '../../../cluster/components/patroni/dynamic-config.js';
import { DCS_SECTIONS, memberName, pathOfVariable } from '../../../cluster/components/patroni/node-config.js';
import { scalarText, sectionOf, type Mapping } from '../../../cluster/components/patroni/values.js';
import { withNewNames } from '../../../cluster/components/patroni/versions.js';
import { UsageError } from '../../../core/errors.js';
import { envFilesOfHosts, variablesOf, type EnvEntry } from '../../../cluster/source/env-file.js';
import { findLaunches, type Launch, type Source, type SourceFile } from '../../../cluster/source/source.js';
import { readConfigEdits, type ConfigEdit } from './config-edits.js';
import { fileSection, INVALID, parse } from '../../../cluster/components/patroni/source/source.js';
import { fillIn, placeholderIn } from '../../../cluster/source/placeholders.js';
import { Section, type Findings } from '../../../cluster/source/section.js';
import { parseUnit, readEnvironmentFiles, readUnitCommand } from '../../systemd-unit.js';
import { classifyFile, nodeSection } from '../../../cluster/components/patroni/source/node-section.js';

/** The user's files about Patroni. */
export interface PatroniFiles {
  /** Each node's own configuration. */
  nodes: Section[];
  /** The launch of each of `nodes`. */
  launches: ReadonlyMap<Section, Launch>;
  /** The output of `patronictl show-config`. */
  shown: Section | undefined;
  /** What commands change in `bootstrap.dcs` later. None count where the configuration in force is known. */
  configEdits: ConfigEdit[];
  texts: SourceFile[];
  envOfNodes: EnvEntry[][];
}

/** Whether a loose file is the output of `patronictl show-config`, which `--patroni` takes too. @throws UsageError */
export function holdsDynamicConfig({
  host,
  files: [file, second],
  env,
}: Pick<Launch, 'host' | 'files' | 'env'>): boolean {
  if (host || !file || second || classifyFile(file) !== 'config') return false;
  return isDynamic(parse(file, env).values, file.path);
}

/** Parses each node's configuration, and the dynamic one. @throws UsageError `IMPORT_PATRONI` */
export async function parsePatroniFiles(source: Source, findings: Findings): Promise<PatroniFiles> {
  const all = findLaunches(source, 'patroni');
  // No variable sets the watchdog. Without a file, the rules already take the dynamic settings as unknown.
  if (all.some(({ hasHiddenFile }) => hasHiddenFile)) findings.unknownSettings.add('watchdog');
  const own = await Promise.all(
    all.filter((one) => !holdsDynamicConfig(one)).map((one) => addNamedFiles(one, findings)),
  );
  const given = all.filter(holdsDynamicConfig).flatMap(({ files }) => files);
  const [shown, second] = [...given.filter(({ path }) => path !== source.dynamic?.path), source.dynamic];
  if (second)
    throw new UsageError(`${second.path}:1:1: expected one output of patronictl show-config, got a second`, INVALID);
  const texts = [...own.flatMap(({ files }) => files), ...(shown ? [shown] : [])];
  if (!source.hosts) findings.shortenPaths(texts);
  const envOfNodes = own.flatMap(({ host, env }) => (host ? [] : [[...env]]));
  if (shown && !source.hosts) isDynamic(parse(shown, envOfNodes.flat()).values, shown.path);
  const launches = new Map(
    own
      .map((one) => [nodeSection({ ...one, env: [...one.unitEnv, ...one.env] }, findings), one] as const)
      .filter(([{ keys }, { host }]) => host ?? keys.length > 0),
  );
  findings.refuseProblems();
  for (const { env, files } of source.hosts ? [] : own) {
    for (const { name, file, line } of env) {
      const why = whyUnread(name, files.length > 0);
      if (why && !texts.some(({ text }) => text.includes(name)))
        findings.changes.push({
          at: `${basename(file)}:${line}`,
          was: name,
          why: `left out: ${why}`,
          ...(name.startsWith('PATRONI_') ? { kind: 'ignored' } : { kind: 'unread', name, overrules: ['patroni'] }),
        });
    }
  }
  const nodes = [...launches.keys()];
  const commands = shown || source.cluster ? [] : (source.configCommands ?? []);
  return {
    nodes,
    configEdits: await readConfigEdits(commands, scalarText(nodes[0]?.values['scope']), findings),
    launches,
    shown: shown && fileSection(shown, envOfNodes.flat(), findings),
    texts,
    envOfNodes,
  };
}

/** Returns the launch with its unit's variables, and with the files that its command line names unless it has some. */
async function addNamedFiles(given: Launch, findings: Findings): Promise<Launch & { unitEnv: EnvEntry[] }> {
  const unit = parseUnit(given.files.filter((file) => classifyFile(file) === 'unit'));
  const { env, args } = readUnitCommand(unit, 'patroni', await readEnvironmentFiles(unit, given.fileSystem));
  const launch = { ...given, unitEnv: env };
  const named = (launch.args ?? args)?.find(({ text }) => !text.startsWith('-'));
  if (!named || launch.files.some((file) => classifyFile(file) === 'config')) return launch;
  const found = await Promise.all(['', '/*.y*ml'].map((ending) => launch.fileSystem.find(named.text + ending, named)));
  if (found.flat().length === 0)
    findings.changes.push({
      at: `${basename(named.path)}:${named.line}`,
      was: named.text,
      why: 'left out: Patroni reads this file, and no source has it',
      kind: 'unread',
      overrules: ['patroni'],
      name: basename(named.text),
    });
  return { ...launch, files: [...found.flat(), ...launch.files] };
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
export function pairWithEnv<File extends Pick<SourceFile, 'path' | 'text'>>(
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
    const first = nodes[names.indexOf(name)];
    if (name === undefined || placeholderIn(name) !== undefined || !first || first === node) continue;
    const hint = [
      `${first.place('name').at} has that name too.`,
      `If these are two versions of ${name}'s file, give only the one to test, with your other files, in place of the folder.`,
      'If they are two nodes, give each a name of its own.',
    ];
    node.refuse('name', `expected one file for each node, got a second one for ${name}`, hint.join('\n'));
  }
}
