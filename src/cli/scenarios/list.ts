import { ExitCode, UsageError } from '../../core/errors.js';
import { readHeadings, type Heading } from '../../scenario/file/headings.js';
import { requireTag, suggestScenarios } from '../../scenario/file/suggest.js';
import { terminalWidth } from '../messages.js';
import { formatCatalogue, formatMatches, formatOverview } from './list-scenarios.js';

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
  /** On a terminal too, every scenario is listed. */
  all?: boolean;
  json?: boolean;
}

/**
 * Lists the scenarios that `run` knows by name, or the topologies that they run on.
 * @throws UsageError if a scenario is invalid, or none matches.
 */
export async function listCommand(options: ListOptions = {}): Promise<CommandResult> {
  const { json = false, words = [], tag } = options;
  const isFiltered = words.length > 0 || tag !== undefined;
  const scenarios = filterScenarios(readHeadings(), options);
  const width = terminalWidth(process.stdout);
  if (json || options.topologies) {
    // Only these need whole scenarios, and the hundreds of modules that check them.
    const { formatScenariosAsJson, formatTopologies } = await import('./list-details.js');
    const files = scenarios.map(({ file }) => file);
    const stdout = await (options.topologies
      ? formatTopologies(files, { isFiltered, json, width })
      : formatScenariosAsJson(files));
    return { exitCode: ExitCode.pass, stdout };
  }
  const { isTTY } = process.stdout;
  const widths = { text: width, titles: isTTY ? width : Infinity };
  if (isFiltered) return { exitCode: ExitCode.pass, stdout: formatMatches(scenarios, widths) };
  const format = isTTY && !options.all ? formatOverview : formatCatalogue;
  return { exitCode: ExitCode.pass, stdout: format(scenarios, widths) };
}

function filterScenarios(all: readonly Heading[], { words = [], tag }: ListOptions): Heading[] {
  if (tag !== undefined) requireTag(tag, all);
  const tagged = all.filter(({ tags }) => tag === undefined || tags.includes(tag));
  const found = tagged.filter(({ name, title, tags }) => {
    const text = [name, title, ...tags].join(' ').toLowerCase();
    return words.every((word) => text.includes(word.toLowerCase()));
  });
  if (found.length > 0) return found;
  const near = suggestScenarios(
    words.join('-'),
    tagged.map(({ name }) => name),
  );
  const among = tag === undefined ? '' : ` with the tag ${tag}`;
  throw new UsageError(`no scenario${among} matches ${words.join(' ')}${near}`, {
    code: 'SCENARIO_UNKNOWN',
    hint: 'Run `patroni-chaos list --all` to see all scenarios.',
  });
}
