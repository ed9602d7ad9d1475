import { formatJson } from '../json-output.js';
import { ExitCode, UsageError } from '../../core/errors.js';
import { loadScenarios } from '../../scenario/file/find.js';
import { listedTopologies, topologyLines } from './list-topologies.js';
import type { LoadedScenario } from '../../scenario/file/load.js';
import { requireTag } from '../../scenario/file/select.js';
import { terminalWidth } from '../run/screen.js';
import { formatCatalogue, formatMatches } from './list-scenarios.js';
import { findDrill, suggestScenarios } from '../../scenario/file/suggest.js';

/** Output and exit code of a command; main.ts prints it. */
export interface CommandResult {
  exitCode: ExitCode;
  stdout: string;
}

/** Turns the work of a command into what commander calls. */
export type Act = <A extends unknown[]>(work: (...args: A) => Promise<CommandResult>) => (...args: A) => Promise<void>;

export interface ListOptions {
  /** Each must occur in a scenario's name, title or tags. */
  words?: readonly string[];
  tag?: string;
  topologies?: boolean;
  json?: boolean;
}

/**
 * Lists the scenarios that `run` knows by name, or the topologies that they run on.
 * @throws UsageError if a scenario is invalid, or none matches.
 */
export async function listCommand(options: ListOptions = {}, catalogue = loadScenarios()): Promise<CommandResult> {
  const { json, words = [], tag } = options;
  const isFiltered = words.length > 0 || tag !== undefined;
  const loaded = filterScenarios(await catalogue, options);
  const width = terminalWidth(process.stdout);
  if (options.topologies) {
    const all = await listedTopologies(loaded.map(({ scenario }) => scenario));
    const topologies = all.filter(({ scenarios }) => !isFiltered || scenarios.length > 0);
    const listed = topologies.map((topology) => topologyLines(topology, width)).join('\n');
    return { exitCode: ExitCode.pass, stdout: json ? formatJson(topologies) : listed };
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
    drill: findDrill(scenario.name) ?? null,
  }));
  if (json) return { exitCode: ExitCode.pass, stdout: formatJson(scenarios) };
  return { exitCode: ExitCode.pass, stdout: (isFiltered ? formatMatches : formatCatalogue)(scenarios, width) };
}

function filterScenarios(all: readonly LoadedScenario[], { words = [], tag }: ListOptions): LoadedScenario[] {
  if (tag !== undefined)
    requireTag(
      tag,
      all.map(({ scenario }) => scenario),
    );
  const tagged = all.filter(({ scenario }) => tag === undefined || scenario.tags.includes(tag));
  const found = tagged.filter(({ scenario: { name, title, tags } }) => {
    const text = [name, title, ...tags].join(' ').toLowerCase();
    return words.every((word) => text.includes(word.toLowerCase()));
  });
  if (found.length > 0) return found;
  const near = suggestScenarios(
    words.join('-'),
    tagged.map(({ scenario }) => scenario.name),
  );
  const among = tag === undefined ? '' : ` with the tag ${tag}`;
  throw new UsageError(`no scenario${among} matches ${words.join(' ')}${near}`, {
    code: 'SCENARIO_UNKNOWN',
    hint: 'Run `patroni-chaos list` to see all scenarios.',
  });
}
