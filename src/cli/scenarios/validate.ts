import { EnvironmentError, ExitCode, firstLine, UsageError } from '../../core/errors.js';
import { scenariosDirectory } from '../../core/paths.js';
import { readUserText } from '../../core/user-text.js';
import { YamlSource } from '../../core/yaml/source.js';
import { settingsWithoutEffect } from '../../scenario/file/checks/no-effect.js';
import { dumpNeedsOf } from '../../scenario/file/dumps/dump-needs.js';
import { findScenario } from '../../scenario/file/find.js';
import { scenarioSchema, type Scenario } from '../../scenario/file/schema.js';
import { parseStack } from '../../scenario/file/stack-file.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import type { CommandResult } from './list.js';
import { fitMessage } from '../messages.js';
import { findOrigin, findPatroniRelease, findPostgresqlMajor, isRelease } from '../../core/packages.js';
import type { StackOptions } from '../../commands/request/parts.js';
import { resolveChoices } from '../../commands/request/choices.js';
import { parseRequest } from '../../commands/request/request.js';
import { selectScenarios } from '../../scenario/file/select.js';
import { formatJson } from '../json-output.js';
import type { RunFlags } from '../run/attach-option.js';
import { loadToRun, type Choices } from '../../scenario/file/to-run.js';
import { describeForegone } from '../run/foregone.js';
import { readChoices } from '../run/read-choices.js';
import { printMessage, terminalWidth, useColor } from '../run/screen.js';
import { hasDefaultsOfPatroni, summarizeConfig } from '../run/config-summary.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { describeUntestedVersions, describeUnsupportedPair } from '../../cluster/components/patroni/versions.js';
import type { ReadOptions } from '../../deployment/input/read-config.js';

export type ValidateFlags = Omit<RunFlags, 'setup'> & { printCluster?: boolean };

/** Checks what `run` would do with the same words. The options about its workers and its output change nothing here. */
export async function validateAsRun(names: readonly string[], flags: ValidateFlags): Promise<CommandResult> {
  const { attach, printCluster, ...options } = flags;
  const { stack, target } = await parseRequest(options);
  if (target ?? attach)
    throw new UsageError('expected validate without a running cluster: it reads only files', {
      hint: 'To see what a run would do to your own cluster, add --dry-run to `run`.',
    });
  if (printCluster) return printClusterBlock(stack);
  const { tag, all = false, only, shard } = options;
  const isSelected = names.length > 0 || all || (tag ?? only ?? shard) !== undefined;
  const files = isSelected ? await selectScenarios({ names, tag, all, only, shard }) : [];
  const result = await validateCommand({ ...stack, files });
  if (!options.json) return result;
  return { ...result, stdout: formatJson({ isValid: result.exitCode === ExitCode.pass, text: result.stdout }) };
}

async function printClusterBlock(options: StackOptions): Promise<CommandResult> {
  const choices = await resolveChoices(options, { log: printMessage });
  const table = choices.userOptions?.config && (await loadAlone(choices)).filesSay?.cluster;
  if (!table) throw new UsageError('expected --print-cluster with --config and the files of a cluster');
  const { formatBlock } = await import('../../deployment/answer-block.js');
  return { exitCode: ExitCode.pass, stdout: `${formatBlock(table)}\n` };
}

interface ValidateOptions extends StackOptions {
  /** Paths or names of scenarios, or paths of stack files. */
  files: readonly string[];
  directory?: string;
}

/**
 * Reports for each file that it is valid, or every mistake in it. Warnings do not change the exit code.
 * @throws EnvironmentError if a file cannot be read.
 */
export async function validateCommand({
  files,
  directory = scenariosDirectory(),
  ...options
}: ValidateOptions): Promise<CommandResult> {
  let exitCode: ExitCode = ExitCode.pass;
  const lines: string[] = [];
  const choices = await readChoices(options, files[0], {
    log: printMessage,
    check: checkWithPrograms(options, (note) => lines.push(`warning: ${note}`)),
    defer: () => undefined,
  });
  if (files.length === 0 && !choices.userStack)
    throw new UsageError('expected a scenario, a file or --config, got nothing', { code: 'NOTHING_TO_RUN' });
  const summaries = new Set<string>();
  for (const file of files.length > 0 ? files : [undefined]) {
    try {
      const path = file === undefined ? undefined : await findScenario(file, directory);
      lines.push(
        ...(await (path === undefined
          ? validateConfig(choices)
          : validateFile(file ?? path, path, choices, summaries))),
      );
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      exitCode = ExitCode.usage;
      lines.push(error.message, ...(error.hint === undefined ? [] : [fitMessage(error.hint, '  ')]));
    }
  }
  // Scenarios differ in their routes and replication, but one summary tells what was made of the user's files.
  const [summary] = summaries;
  if (summary !== undefined) printMessage(summary);
  return { exitCode, stdout: `${lines.join('\n')}\n` };
}

/**
 * Has the real programs check the user's files and those of the twin. `warn` gets what they could not check. A missing
 * image is built only with `logBuild`.
 */
export function checkWithPrograms(
  options: StackOptions,
  warn: (note: string) => void,
  logBuild?: (line: string) => void,
): ReadOptions['check'] {
  return async (imported, stack) => {
    const { checkProxies } = await import('../../deployment/sources/check-proxies.js');
    const { chooseReleases } = await import('../../deployment/sources/check-own-haproxy.js');
    for (const note of await checkProxies(imported, chooseReleases(stack, options), logBuild)) warn(note);
  };
}

/** Adds to `summaries` the test cluster that a scenario makes of the user's configuration. */
async function validateFile(name: string, path: string, choices: Choices, summaries: Set<string>): Promise<string[]> {
  const source = new YamlSource(path, await readUserText(path, 'a scenario file'));
  const has = (...keys: string[]): boolean => keys.some((key) => source.get([key]) !== undefined);
  const isStack =
    has(...Object.keys(scenarioSchema.shape.stack.unwrap().in.shape)) && !has('name', 'title', 'expect', 'steps');
  const scenario = isStack ? undefined : await loadToRun(path, { ...choices, checksVersions: true });
  const { stack, title } = scenario ?? {
    stack: (await loadAlone({ ...choices, stack: path, userStack: await parseStack(source.text, path) })).stack,
    title: 'a stack file',
  };
  const nodes = (await topologyOf(stack)).services.filter(({ role }) => role === 'patroni').map((node) => node.name);
  const versions = { patroni: stack.patroniUpgrade ?? stack.versions?.['patroni'] };
  const version = stack.patroniSource === undefined ? findPatroniRelease({ ...stack, versions }) : undefined;
  const root = isStack ? [] : ['stack'];
  const warnings = settingsWithoutEffect(source.get(root) ?? {}, nodes, version)
    .map((warning) => ({ ...source.atKey([...root, ...warning.path]), message: warning.message }))
    .toSorted((a, b) => a.line - b.line || a.column - b.column)
    .map(({ line, column, message }) => `${path}:${line}:${column}: warning: ${message}`);
  if (scenario && hasDefaultsOfPatroni(stack))
    warnings.push(`${name}: warning: your files have no bootstrap.dcs, so Patroni's defaults are used`);
  if (scenario && choices.userStack)
    summaries.add(summarizeConfig(scenario, scenario.filesSay?.cluster, await resolveStack(stack)));
  // The catalogue's own releases are known to exist, and those for the user's files are left to the run.
  const asksForReleases = !choices.userOptions?.config && (path === name || choices.versions !== undefined);
  const foregone = scenario && (await describeDecided(scenario, path, choices));
  return [...warnings, ...(await checkCluster(name, stack, asksForReleases)), foregone ?? `${name}: ok, ${title}`];
}

async function validateConfig(choices: Choices): Promise<string[]> {
  const [name = '', { stack, filesSay }] = [choices.stack, await loadAlone(choices)];
  const summary = summarizeConfig({ ...choices, stack }, filesSay?.cluster, await resolveStack(stack));
  const lines = [
    summary,
    ...(await checkCluster(name, stack, !choices.userOptions?.config)),
    `${name}: ok, a test cluster can be made of it`,
  ];
  if ((choices.userOptions?.rtoMs ?? choices.userOptions?.rpoMs) === undefined) return lines;
  // A limit is about some failure. Without a scenario, that is the one which every guide begins with.
  const path = await findScenario('leader-kill');
  return lines.concat((await describeDecided(await loadToRun(path, choices), path, choices)) ?? []);
}

async function describeDecided(scenario: Scenario, file: string, { routes }: Choices): Promise<string | undefined> {
  const screen = { width: terminalWidth(process.stdout), color: useColor(process.stdout) };
  return describeForegone({ scenario, file }, screen, routes);
}

/** A scenario that asks nothing of the user's stack, with the other choices. */
async function loadAlone(choices: Choices): Promise<Scenario> {
  const input = { name: 'validate', expect: { leader: 'any', writeOutage: 'any' } } as const;
  try {
    return await loadToRun(input, { ...choices, checksVersions: true });
  } catch (error) {
    if (error instanceof UsageError)
      error.message = error.message.replaceAll(/^scenario validate:\d+:\d+/gm, () => choices.stack ?? '');
    throw error;
  }
}

/** Returns warnings about the cluster as a whole. @throws UsageError for what a run would refuse before it begins */
async function checkCluster(name: string, stack: Scenario['stack'], asksForReleases: boolean): Promise<string[]> {
  await resolveStack(stack);
  const warnings = asksForReleases ? await checkReleases(name, stack) : [];
  const versions = { patroni: findPatroniRelease(stack), postgresql: String(findPostgresqlMajor(stack)) };
  const unsupported = stack.patroniSource === undefined ? describeUnsupportedPair(versions) : undefined;
  warnings.push(...[unsupported, describeUntestedVersions(versions)].filter((text) => text !== undefined));
  return [...(await dumpNeedsOf(stack)).warnings, ...warnings.map((text) => `${name}: warning: ${text}`)];
}

/** Only PyPI and conda-forge know their releases. They are asked as a run asks them, which then finds the download. */
export async function checkReleases(name: string, stack: Scenario['stack']): Promise<string[]> {
  const warnings: string[] = [];
  for (const program of ['patroni', 'postgresql'] as const) {
    const release = findOrigin(stack, program);
    if (!isRelease(release)) continue;
    const { connectEngine } = await import('../../infra/docker/engine.js');
    const { fetchRelease } = await import('../../infra/images/releases.js');
    try {
      await fetchRelease(await connectEngine(), program, release, { log: printMessage });
    } catch (error) {
      if (error instanceof UsageError) error.message = `${name}: ${error.message}`;
      if (!(error instanceof EnvironmentError)) throw error;
      warnings.push(`it is not known whether ${program} ${release} exists: ${firstLine(error.message)}`);
    }
  }
  return warnings;
}
