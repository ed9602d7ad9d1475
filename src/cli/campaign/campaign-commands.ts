import type { Command } from 'commander';
import type { CampaignCommandOptions } from '../../commands/campaign/check-campaign.js';
import type { Act } from '../scenarios/list.js';
import {
  addChoices,
  addProjectOptions,
  addSpreadOptions,
  JSON_OPTION,
  outOption,
  seedNumber,
  wholeNumber,
} from '../options/options.js';
import type { WorkerCommandOptions } from './worker.js';
import { addResumeOption } from '../options/resume.js';
import { addDrillOptions } from '../options/ssh-options.js';
import { TARGET } from '../../commands/request/parts.js';
import { shortenHelp } from '../help-text.js';

/** A campaign stores no target, so that is named again. */
const WITH_RESUME = ['runs', 'baseline', 'maxRegression', 'saveBaseline', 'out', ...Object.keys(TARGET)].filter(
  (name) => name !== 'dryRun',
);

/** On another machine, these give the commands and secrets that the directory lacks. */
const WITH_ORIGINALS = ['arguments', 'app', 'url', 'appUrl', 'clients', 'set', 'config', 'stack'];

const EXAMPLES = {
  'How long are writes down when the leader dies?': 'campaign leader-kill --runs 20',
  'Does my configuration always fail over within 45 s?': 'campaign leader-kill --config patroni.yml --rto 45s',
  'What do I gain with a changed patroni.yml?': 'campaign leader-kill --matrix config=now.yml,new.yml',
  'Store a baseline': 'campaign leader-kill --save-baseline baseline.json',
  'Fail if failovers have become slower since then': 'campaign leader-kill --baseline baseline.json',
};
const COMMON = 'runs config set rto rpo matrix save-baseline baseline max-regression resume workers junit out json';

/** Adds the commands that repeat a scenario, here or on several machines. */
export function addCampaignCommands(cli: Command, act: Act): void {
  const campaign = addChoices(
    cli
      .command('campaign')
      .description("repeat a scenario at different points of Patroni's HA loop, and report the timings")
      .argument('[name|file.yaml...]', 'scenarios from `list`, or files; several get one page')
      .option(
        '--runs <n>',
        'how many times to run the scenario, for each combination of --matrix; ' +
          'the report calls each run a round (default: 10)',
        wholeNumber,
      )
      .option(
        '--matrix <setting=a,b...>',
        'compare your files (config=now.yml,new.yml), a setting (ttl=30,40), data=100MB,1GB, background=100,500, profile, replication, topology, patroni=3.3.5,4.1.5 or postgresql',
      )
      .option('--baseline <file>', 'compare with a stored campaign; exit with 1 on a regression')
      .option('--max-regression <length|percent>', 'how much longer writes may be down (default: 10%, at least 500ms)')
      .option('--save-baseline [file]', 'store this campaign (default: reports/baseline.json)')
      .option('--junit <file>', 'also write the verdict, the comparisons and the rounds to a JUnit file')
      .addOption(outOption("where the campaign's directory is created"))
      .option('--seed <n>', 'seed of the first round; each later round adds 1', seedNumber),
  );
  addResumeOption(campaign, 'continue a campaign, or repeat its undecided rounds', () =>
    campaign.args.length > 0 ? [...WITH_RESUME, ...WITH_ORIGINALS] : WITH_RESUME,
  );
  // On a compose project rounds take turns, with the settings that it has.
  addDrillOptions(addProjectOptions(addSpreadOptions(campaign), ['matrix']))
    .addOption(JSON_OPTION)
    .action(
      act(async (names: string[], options: CampaignCommandOptions) =>
        (await import('./campaign.js')).campaignCommand(names, options),
      ),
    );
  shortenHelp(campaign, EXAMPLES, COMMON);
  cli
    .command('worker')
    .description("run rounds of other machines' campaigns, with this machine's engine")
    .requiredOption('--queue <url>', 'the PostgreSQL that `campaign --queue` uses: postgres://user@host/database')
    .option('--idle <length>', 'exit after this time without work', '10min')
    .option('--allow-commands', "run the sql and exec steps of the queue's scenarios, inside their nodes")
    .action(act(async (options: WorkerCommandOptions) => (await import('./worker.js')).workerCommand(options)));
  cli
    .command('swarm')
    .description('make a Swarm on this machine to try `campaign --swarm`, each node an engine in a container')
    .argument('[nodes]', 'number of nodes', wholeNumber, 2)
    .option('--setup', 'prepare this machine first, as `setup` does', false)
    .action(
      act(async (nodes: number, options: { setup: boolean }) => {
        if (options.setup) await (await import('../machine/setup.js')).setupCommand();
        return (await import('./swarm.js')).swarmCommand(nodes);
      }),
    );
  cli
    .command('merge')
    .description('join campaigns of the same scenario that ran on several machines, each with its own --seed')
    .argument('<campaign-dir...>')
    .addOption(outOption('where the new campaign is created'))
    .action(
      act(async (folders: string[], options: { out: string }) =>
        (await import('./merge.js')).mergeCommand(folders, options),
      ),
    );
}
