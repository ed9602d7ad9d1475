import type { Command } from 'commander';
import type { BisectCommandOptions } from './bisect.js';
import type { Act } from '../scenarios/list.js';
import type { MatrixCommandOptions } from './matrix.js';
import {
  addSelection,
  addSpreadOptions,
  joinLists,
  JSON_OPTION,
  outOption,
  PROFILE_OPTION,
  replicationOption,
  seedNumber,
  wholeNumber,
} from '../options/options.js';
import { SUITE_OPTION } from '../options/package-options.js';
import { refuseBesideResume } from '../options/resume.js';

/** Adds the commands that compare versions. */
export function addVersionCommands(cli: Command, act: Act): void {
  const matrix = addSelection(cli.command('matrix'))
    .description('compare scenarios across Debian releases; to compare settings, use `campaign --matrix`')
    .option('--suites <names>', 'the releases, oldest first: bookworm,trixie,forky', joinLists)
    .addOption(outOption('where the page and the run directories are created', 'reports/matrix'))
    .option(
      '--resume',
      '--resume <dir> continues an interrupted matrix; with --suites, run only what --out lacks',
      false,
    )
    .option('--seed <n>', 'seed for choosing targets, the same in all runs', seedNumber)
    .addOption(PROFILE_OPTION)
    .addOption(replicationOption("scenario's replication"));
  addSpreadOptions(matrix)
    .addOption(JSON_OPTION)
    .action(
      act(async (names: string[], options: MatrixCommandOptions) => {
        const out = options.suites === undefined ? directoryToResume(matrix, options) : options.out;
        return (await import('./matrix.js')).matrixCommand(names, { ...options, out });
      }),
    );
  cli
    .command('bisect')
    .description('find the Patroni commit that made a scenario fail, or pass')
    .argument('<name|file.yaml>', 'a scenario from `list`, or a file')
    .requiredOption('--good <ref>', 'a commit, tag or branch with which it passes')
    .requiredOption('--bad <ref>', 'one with which it fails; it may be the older one, or on another branch')
    .requiredOption('--patroni-source <dir>', 'a git checkout of Patroni; it is not modified')
    .option(
      '--rounds <n>',
      'how many times to run the scenario at --good and at --bad; raise it for an intermittent bug',
      wholeNumber,
      5,
    )
    .addOption(outOption('where the log and the run directories are created'))
    .addOption(PROFILE_OPTION)
    .addOption(replicationOption("scenario's replication"))
    .addOption(SUITE_OPTION)
    .addOption(JSON_OPTION)
    .action(
      act(async (name: string, options: BisectCommandOptions) =>
        (await import('./bisect.js')).bisectCommand(name, options),
      ),
    );
}

/** The flag takes no value, so that scenarios may follow it where --suites is given. The directory is an argument. */
function directoryToResume(matrix: Command, { resume, out }: MatrixCommandOptions): string {
  const [directory, ...more] = matrix.args;
  if (!resume || more.length > 0) matrix.error("error: expected '--suites <names>', or '--resume <dir>'");
  refuseBesideResume(matrix, [directory === undefined ? 'out' : 'arguments']);
  return directory ?? out;
}
