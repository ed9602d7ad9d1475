import { Option, type Command } from 'commander';
import type { ExploreCommandOptions } from './explore.js';
import type { Act } from '../scenarios/list.js';
import {
  addSpreadOptions,
  joinLists,
  JSON_OPTION,
  lengthOrZero,
  outOption,
  replicationOption,
  seedNumber,
  STACK_OPTION,
} from '../options/options.js';
import { PATRONI_SOURCE_OPTION, SUITE_OPTION, VERSIONS_OPTION } from '../options/package-options.js';
import { addResumeOption } from '../options/resume.js';
import { formatExitCodes } from '../help-text.js';

/** What is drawn. A search keeps them, and a failed run has its own. */
const OF_SEARCH = [
  'seed',
  'faults',
  'stack',
  'topology',
  'profile',
  'replication',
  'suite',
  'versions',
  'patroniSource',
];

const EXIT_CODES = formatExitCodes({
  0: 'no failure',
  1: 'a failure',
  2: 'more than a tenth of the runs were inconclusive',
});

const length = lengthOrZero('Expected a length with its unit: 30min, 2h.');

export function addExploreCommand(cli: Command, act: Act): void {
  const explore = cli
    .command('explore')
    .description('search for failures with random faults, and shrink each to a short scenario')
    .option('--for <length>', 'how long to search; 30min by default', length)
    .option('--faults <names>', 'only these faults: kill,partition; !wipe leaves one out', joinLists)
    .addOption(
      new Option('--shrink <run>', 'shrink this failed run instead of searching').conflicts([
        ...OF_SEARCH,
        'for',
        'bail',
      ]),
    )
    .option('--shrink-for <length>', 'how long to shrink each failure; 20min by default, 0 for not at all', length)
    .option('--seed <n>', 'the same seed draws the same scenarios (random by default)', seedNumber)
    .option('--bail', 'end the search at the first failure')
    .addOption(STACK_OPTION)
    .addOption(new Option('--topology <name>', 'a topology of `list --topologies`').conflicts('stack'))
    .option('--profile <name>', 'fast, production or reference, as it is')
    .addOption(replicationOption('modes that it draws'))
    .addOption(SUITE_OPTION)
    .addOption(VERSIONS_OPTION)
    .addOption(PATRONI_SOURCE_OPTION)
    .addOption(outOption("where the search's directory is created"))
    .addOption(JSON_OPTION)
    .addHelpText('after', EXIT_CODES);
  addResumeOption(explore, 'continue a search; a longer --for or --shrink-for adds to it', ['for', 'shrinkFor']);
  addSpreadOptions(explore).action(
    act(async (options: ExploreCommandOptions) => (await import('./explore.js')).exploreCommand(options)),
  );
  const keepAll = explore.options.find((option) => option.name() === 'keep-all');
  if (keepAll) keepAll.description = 'keep the directory of every run, not only of those that failed';
}
