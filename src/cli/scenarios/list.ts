import { ExitCode } from '../../core/errors.js';
import { scenariosDirectory } from '../../core/paths.js';
import { alignedLines } from '../../verdict/report/terminal/text.js';
import { loadScenarios } from '../../scenario/file/find.js';
import { listedTopologies, topologyLines } from './list-topologies.js';

/** Output and exit code of a command; main.ts prints it. */
export interface CommandResult {
  exitCode: ExitCode;
  stdout: string;
}

/** Turns the work of a command into what commander calls. */
export type Act = <A extends unknown[]>(work: (...args: A) => Promise<CommandResult>) => (...args: A) => Promise<void>;

/**
 * Lists the scenarios that `run` knows by name, and the topologies that they run on. With `json` the scenarios only;
 * with `topologies` those only.
 * @throws UsageError `SCENARIO_INVALID` if a scenario is invalid.
 */
export async function listCommand({
  json = false,
  topologies: onlyTopologies = false,
  directory = scenariosDirectory(),
} = {}): Promise<CommandResult> {
  const loaded = await loadScenarios(directory);
  const topologies = await listedTopologies(loaded.map(({ scenario }) => scenario));
  const listed = topologies.map(topologyLines).join('\n');
  if (onlyTopologies) {
    return { exitCode: ExitCode.pass, stdout: json ? `${JSON.stringify(topologies, null, 2)}\n` : listed };
  }
  const scenarios = loaded.map(({ scenario, file }) => ({
    name: scenario.name,
    title: scenario.title,
    tags: scenario.tags,
    reference: scenario.reference ?? null,
    description: scenario.description?.trim() ?? null,
    act: scenario.act?.trim() ?? null,
    stack: scenario.stack,
    file,
  }));
  if (json) return { exitCode: ExitCode.pass, stdout: `${JSON.stringify(scenarios, null, 2)}\n` };
  const rows = scenarios.map(({ name, title, tags, reference }) => [name, title, tags.join(' '), reference ?? '']);
  const lines = alignedLines([['NAME', 'TITLE', 'TAGS', 'REFERENCE'], ...rows]);
  return { exitCode: ExitCode.pass, stdout: `${lines.join('\n')}\n\n${listed}` };
}
