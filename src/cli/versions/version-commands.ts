import type { Command } from 'commander';
import type { BisectCommandOptions } from './bisect.js';
import type { Act } from '../scenarios/list.js';
import type { MatrixCommandOptions } from './matrix.js';
import { addSpreadOptions, replicationOption, seedNumber, wholeNumber } from '../options/options.js';
import { SUITE_OPTION } from '../options/package-options.js';

/** Adds the commands that compare versions. */
export function addVersionCommands(cli: Command, act: Act): void {
  const matrix = cli
    .command('matrix')
    .description('run scenarios on several Debian releases, and show what differs between them')
    .argument('[name|file.yaml...]', 'a scenario from `list`, or a file')
    .requiredOption('--suites <names>', 'the releases, oldest first: bookworm,trixie,forky')
    .option('--all', 'run the whole catalogue', false)
    .option('--tag <tag>', 'run all scenarios with this tag')
    .option('--only <patterns>', 'scenarios of the catalogue whose names match: etcd-*,steady; !steady leaves one out')
    .option('--out <dir>', 'where the page and the run directories are created', 'reports/matrix')
    .option('--resume', 'keep the runs in --out that passed or failed, and run only the rest', false)
    .option('--seed <n>', 'seed for choosing targets, the same in all runs', seedNumber)
    .option('--profile <name>', "fast, production or reference, instead of the scenario's profile")
    .addOption(replicationOption("scenario's replication"));
  addSpreadOptions(matrix)
    .option('--json', 'print one JSON document on stdout', false)
    .action(
      act(async (names: string[], options: MatrixCommandOptions) =>
        (await import('./matrix.js')).matrixCommand(names, options),
      ),
    );
  cli
    .command('bisect')
    .description('find the commit of Patroni from which on a scenario fails, or passes')
    .argument('<name|file.yaml>', 'a scenario from `list`, or a file')
    .requiredOption('--good <ref>', 'a commit, tag or branch with which it passes')
    .requiredOption('--bad <ref>', 'one with which it fails; it may be the older one, or on another branch')
    .requiredOption('--patroni-source <dir>', 'a git checkout of Patroni; it stays as it is')
    .option('--rounds <n>', 'runs of each end; more for a bug that shows only sometimes', wholeNumber, 5)
    .option('--out <dir>', 'where the log and the run directories are created', 'reports')
    .option('--profile <name>', "fast, production or reference, instead of the scenario's profile")
    .addOption(replicationOption("scenario's replication"))
    .addOption(SUITE_OPTION)
    .option('--json', 'print one JSON document on stdout', false)
    .action(
      act(async (name: string, options: BisectCommandOptions) =>
        (await import('./bisect.js')).bisectCommand(name, options),
      ),
    );
}
