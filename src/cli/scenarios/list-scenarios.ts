import { basename, dirname } from 'node:path';
import { clip, paragraph } from '../../verdict/report/terminal/text.js';
import { isCore } from '../../verdict/report/run-index/core-tag.js';

interface ListedScenario {
  name: string;
  title: string;
  tags: readonly string[];
  file: string;
}

/** The most common failures beside those with the tag `core`. All run on the default stack. */
const TRY_FIRST = [
  'leader-kill',
  'switchover',
  'postmaster-kill',
  'replica-kill',
  'sync-leader-kill',
  'patroni-freeze',
];

/** A longer name shifts its own title, so that it does not shorten all others. */
const NAME_COLUMNS = 26;

const NEXT_COMMANDS = [
  'Next:',
  '  patroni-chaos run leader-kill     runs a scenario',
  '  patroni-chaos list etcd           lists those with a word',
  '  patroni-chaos list --tag sync     lists those with a tag',
  '  patroni-chaos list --topologies   lists the clusters that they run on',
];

/** In columns. Titles are cut only on a terminal. */
interface Widths {
  text: number;
  titles: number;
}

/** One screen: the scenarios to try first, and how to find the others. */
export function formatOverview(all: readonly ListedScenario[], widths: Widths): string {
  const showAll = `  patroni-chaos list --all          lists all ${all.length} scenarios\n`;
  return [formatFirst(all, widths), formatEnd(all, widths) + showAll].join('\n');
}

/** All scenarios, one on each line: those to try first, then the others by their folders. */
export function formatCatalogue(all: readonly ListedScenario[], widths: Widths): string {
  const others = all.filter((one) => !isCore(one) && !TRY_FIRST.includes(one.name));
  const folders = [...new Set(others.map(({ file }) => dirname(file)))].toSorted();
  const groups = folders.map((folder) => {
    const own = others.filter(({ file }) => dirname(file) === folder);
    return `${basename(folder)}:\n${formatTitles(own, widths.titles)}`;
  });
  return [formatFirst(all, widths), ...groups, formatEnd(all, widths)].join('\n');
}

/** The scenarios that a filter has found. */
export function formatMatches(scenarios: readonly ListedScenario[], widths: Widths): string {
  return formatTitles(scenarios, widths.titles);
}

function formatFirst(all: readonly ListedScenario[], widths: Widths): string {
  const first = TRY_FIRST.flatMap((name) => all.filter((one) => one.name === name));
  const core = `The four core faults (run --tag core):\n${formatTitles(all.filter(isCore), widths.titles)}`;
  return `${core}\nTry these next:\n${formatTitles(first, widths.titles)}`;
}

function formatEnd(all: readonly ListedScenario[], widths: Widths): string {
  const tags = [...new Set(all.flatMap((one) => one.tags))].toSorted();
  return ['Tags:', ...paragraph(tags.join(', '), widths.text, 2), '', ...NEXT_COMMANDS, ''].join('\n');
}

/** A line for each scenario. A title may be cut, but never a name. */
function formatTitles(scenarios: readonly ListedScenario[], width: number): string {
  const lines = scenarios.map(({ name, title }) => {
    const start = `  ${name.padEnd(NAME_COLUMNS)}  `;
    return `${(start + clip(title, width - start.length)).trimEnd()}\n`;
  });
  return lines.join('');
}
