import { Command, Option } from 'commander';
import { keepHeapSmall } from '../core/heap.js';
import { packageVersion } from '../core/paths.js';
import { addAuditCommand, addDrillCommand } from './audit/audit-command.js';
import { addOperands, operandsOf } from './audit/operands.js';
import { addHostSources } from './audit/host-sources.js';
import { addCampaignCommands } from './campaign/campaign-commands.js';
import type { DoctorOptions } from './machine/doctor.js';
import { addLabCommand } from './machine/lab-command.js';
import { addExploreCommand } from './explore/explore-command.js';
import type { HatestCommandOptions } from './watch/hatest-options.js';
import { groupItems } from './help-groups.js';
import type { ImportCommandOptions } from './audit/import.js';
import type { CommandResult, ListOptions } from './scenarios/list.js';
import {
  addChoices,
  addProjectOptions,
  addSelection,
  addSourceOptions,
  addSpreadOptions,
  collect,
  JSON_OPTION,
  outOption,
  replicationOption,
  seedNumber,
} from './options/options.js';
import { PATRONI_SOURCE_OPTION, SUITE_OPTION, VERSIONS_OPTION, RUNNING_OPTION } from './options/package-options.js';
import { splitAttach, type RunFlags } from './run/attach-option.js';
import type { UpCommandOptions } from './machine/stacks.js';
import { addVersionCommands } from './versions/version-commands.js';
import type { WatchCommandOptions } from './watch/watch-options.js';
import { withoutPassword } from '../core/libpq/conninfo.js';
import { DATA_OPTION, EXTENSION_OPTION, LOCALE_OPTION } from './options/data-options.js';
import { announceIgnoredOptions } from './options/ignored-options.js';
import { addDrillOptions } from './options/ssh-options.js';
import { shortenHelp, shortenMainHelp, formatExitCodes } from './help-text.js';
import { fitMessage } from './messages.js';
import { addConfigOptions } from './options/config-options.js';
import type { ValidateFlags } from './scenarios/validate.js';
import { requireReplaceable } from '../core/replaceable.js';

// Each command's module is loaded when called: loading all of them takes longer than most commands run.
const EXIT_CODES = formatExitCodes({
  0: 'pass',
  1: 'fail: a limit was missed, or a check failed',
  2: 'inconclusive or skipped',
});

const RUN_EXAMPLES = {
  'Kill the leader of a test cluster; `patroni-chaos list` has more scenarios': 'run leader-kill',
  'Does my configuration fail over within 45 s, and lose no write?':
    'run leader-kill --config patroni.yml --rto 45s --rpo 0',
  'Would shorter timers meet 30 s?':
    'run leader-kill --config patroni.yml --rto 30s \\\n    --set ttl=20,loop_wait=2,retry_timeout=6',
  'May this change be merged?': 'run leader-kill --config cluster --rto 45s --against origin/main',
  'Several scenarios in CI': 'run switchover leader-stop --junit junit.xml',
  'How long is my service down?': 'run leader-kill --app ./serve --url http://127.0.0.1:8000/',
};

const UP_CHOICES =
  'for config stack set topology profile replication data extension locale tls suite versions patroniSource'.split(' ');

/** Defines all commands. `finish` gets the stdout and the exit code of the one that ran. */
export function program(finish: (result: CommandResult) => void): Command {
  const act =
    <A extends unknown[]>(work: (...args: A) => Promise<CommandResult>) =>
    async (...args: A) => {
      // From here on, no message repeats a secret of the command line. Commander passes the command last.
      const options = (args.at(-1) as Command).opts<Partial<Record<'junit' | 'sarif' | 'output', string>>>();
      (await import('../commands/request/mask-options.js')).maskOptions(options);
      requireReplaceable(options.junit, 'JUnit file', '--junit');
      requireReplaceable(options.sarif, 'SARIF file', '--sarif');
      requireReplaceable(options.output, 'stack file', '--output');
      finish(await work(...args));
    };
  const cli = new Command('patroni-chaos')
    .description('Breaks a real Patroni cluster in containers, and reports how long it was down and what was lost.')
    .version(packageVersion())
    .configureHelp({ groupItems, subcommandTerm: (command) => command.name(), minWidthToWrap: 20 })
    .showSuggestionAfterError()
    // It repeats a mistyped option with its value.
    .configureOutput({
      outputError: (text, write) => write(fitMessage(text.replace(/(?<=').*(?=')/g, withoutPassword))),
    })
    .exitOverride();

  const run = addChoices(
    addSelection(cli.command('run'))
      .description('start a test cluster, break it as a scenario says, and write a report')
      .option('--shard <i/n>', 'run the i-th of n parts of the selection')
      .option('--bail', 'stop after the first run that does not pass', false)
      .addOption(outOption('the folder for the reports'))
      .option('--seed <n>', 'seed for choosing targets (random by default; the report shows it)', seedNumber),
  );
  addDrillOptions(addProjectOptions(addSpreadOptions(run, ['keep', 'bail', 'attach']), ['keep']))
    .option('--keep', 'leave the test cluster running, and print how to connect', false)
    .addOption(
      new Option(
        '--attach [name]',
        'break the test cluster that `up` left running; it remembers the options of `up`',
      ).conflicts('keep'),
    )
    .addOption(
      new Option(
        '--events',
        'with --attach: print a JSON line on stdout at each fault, the recovery and the end',
      ).conflicts('json'),
    )
    .addOption(
      new Option(
        '--against <revision|folder>',
        'judge a change of --config: fail if it is worse than the files there',
      ).conflicts(['attach', 'keep', 'bail', 'compose', 'ssh', 'kube']),
    )
    .option('--max-regression <length|percent>', 'how much longer the worst case may get (default: 10%, at least 2s)')
    .option('--reuse-stacks', 'scenarios with the same settings share a test cluster, one after another', false)
    .option('--junit <file>', 'write the results of all runs to one JUnit file')
    .option('--verbose', 'also show all events, all checks and the charts', false)
    .option('--setup', 'prepare this machine first, as `setup` does', false)
    .addOption(JSON_OPTION)
    .action(
      act(async (operands: string[], given: RunFlags) => {
        const { names, options } = splitAttach(operands, given, cli.args);
        // Both at once: set-up mostly waits for other programs, and loading takes a second.
        const ready = options.setup ? (await import('./machine/setup.js')).setupCommand() : undefined;
        const [{ runCommand }] = await Promise.all([import('./run/run.js'), ready]);
        return runCommand(names, options);
      }),
    );
  shortenHelp(run, RUN_EXAMPLES, 'config set rto rpo against versions app url junit out keep verbose json').addHelpText(
    'after',
    EXIT_CODES,
  );
  addCampaignCommands(cli, act);
  addVersionCommands(cli, act);
  cli
    .command('list')
    .description('list the scenarios, beginning with the ten to try first')
    .argument('[word...]', 'only those with these words in their name, title or tags')
    .option('--tag <tag>', 'only those with this tag')
    .option('--all', 'list every scenario, also on a terminal')
    .option('--topologies', 'list the topologies that they run on instead', false)
    .addOption(JSON_OPTION)
    .action(
      act(async (words: string[], options: ListOptions) =>
        (await import('./scenarios/list.js')).listCommand({ ...options, words }),
      ),
    );
  const validate = addChoices(addSelection(cli.command('validate')))
    .description('check scenarios, your configuration and the chosen versions; starts no cluster, but can build images')
    .option(
      '--print-cluster',
      'print only the block of audit-answers.yaml that states the hosts and routes of --config',
    )
    .action(
      act(async (files: string[], options: ValidateFlags) =>
        (await import('./scenarios/validate.js')).validateAsRun(files, options),
      ),
    )
    .addHelpText(
      'after',
      '\nIt also takes stack files, and the other options of `run`.\nWithout a scenario, it checks only --config.',
    );
  for (const option of run.options.filter(
    ({ long }) => long !== '--help-all' && validate.options.every((own) => own.long !== long),
  ))
    validate.addOption(Object.assign(new Option(option.flags), option).hideHelp());
  cli
    .command('samples')
    .description('copy a sample cluster, scenario and test project into a folder')
    .argument('[dir]', 'the folder; no file in it is replaced', 'samples')
    .action(act(async (directory: string) => (await import('./scenarios/samples.js')).samplesCommand(directory)));
  cli
    .command('replay')
    .description('judge the history of a run again, without writing anything')
    .argument('<run-dir>')
    .option('--verbose', 'show all checks, charts and counts', false)
    .addOption(JSON_OPTION)
    .action(
      act(async (directory: string, options: { json: boolean; verbose: boolean }) =>
        (await import('./run/replay.js')).replayCommand(directory, options),
      ),
    );
  cli
    .command('report')
    .description('rewrite the reports of a run or a campaign, or write the index of many, with the trend of campaigns')
    .argument('<dir...>', 'the directory of a run or a campaign, or folders of them to merge into one index.html')
    .option('--out <dir>', 'where the index goes (default: the folder, or the common parent of several)')
    .action(
      act(async (folders: string[], options: { out?: string }) =>
        (await import('./run/report.js')).reportCommand(folders, options),
      ),
    );
  addConfigOptions(cli.command('up'))
    .description('start a test cluster and leave it running, or show those that run')
    .addOption(new Option('--list', 'start none, and list the running ones').conflicts([...UP_CHOICES, 'show']))
    .addOption(new Option('--show [name]', 'start none, and print again how to reach one').conflicts(UP_CHOICES))
    .option('--for <scenario>', 'the test cluster that this scenario needs, for `run --attach`')
    .option('--topology <name>', 'its DCS and proxy, from `list --topologies` (default: haproxy)')
    .option('--profile <name>', 'its timers: fast, production or reference (default: fast)')
    .addOption(replicationOption("profile's replication"))
    .addOption(DATA_OPTION)
    .addOption(EXTENSION_OPTION)
    .addOption(LOCALE_OPTION)
    .option('--tls', 'TLS for PostgreSQL, REST and etcd, with logins')
    .addOption(SUITE_OPTION)
    .addOption(VERSIONS_OPTION)
    .addOption(PATRONI_SOURCE_OPTION)
    .addOption(JSON_OPTION)
    .action(
      act(async ({ list, show, ...options }: UpCommandOptions & { list?: true; show?: true | string }) => {
        if (list) return (await import('./machine/kept-clusters.js')).listClustersCommand(options);
        if (show === undefined) return (await import('./machine/stacks.js')).upCommand(options);
        return (await import('./machine/kept-clusters.js')).showClusterCommand(
          show === true ? undefined : show,
          options,
        );
      }),
    );
  addLabCommand(cli, act);
  addAuditCommand(cli, act);
  addDrillCommand(cli, act);
  addExploreCommand(cli, act);
  addHostSources(addSourceOptions(addOperands(cli.command('import'))))
    .description('make a stack file from the configuration of your cluster, which it only reads')
    .addOption(RUNNING_OPTION)
    .option('-o, --output <file>', 'the stack file (default: stdout)')
    .option('--force', 'replace the stack file if it exists', false)
    .action(
      act(async (_operands: string[], options: ImportCommandOptions, command: Command) => {
        const { url, paths } = operandsOf(command);
        return (await import('./audit/import.js')).importCommand(url, { ...options, paths });
      }),
    );
  cli
    .command('down')
    .argument('[name...]', 'only these test clusters, by the names that `up` has printed')
    .description('remove test clusters and labs that were left running, and what killed runs left behind')
    .option('--all', 'also remove those of other users, scopes, hosts or unknown owners on this engine', false)
    .action(
      act(async (names: string[], options: { all: boolean }) =>
        (await import('./machine/stacks.js')).downCommand(names, options),
      ),
    );
  cli
    .command('heal')
    .description('undo faults that earlier runs left active')
    .option('--all', 'also those of other scopes, and of runs in containers or on other hosts: end those first', false)
    .action(act(async (options: { all: boolean }) => (await import('./machine/stacks.js')).healCommand(options)));
  cli
    .command('setup')
    .description('prepare this machine: engine, Compose, base image, images')
    .option('--check', 'only report what is missing', false)
    .option('--stop', 'stop the engine that set-up started', false)
    .action(
      act(async (options: { check: boolean; stop: boolean }) =>
        (await import('./machine/setup.js')).setupCommand(options),
      ),
    );
  cli
    .command('doctor')
    .description('show what the machine and the engine can do, and which topologies can run')
    .option('--topology <name>', 'only what this topology needs, and what to do about it')
    .addOption(JSON_OPTION)
    .action(act(async (options: DoctorOptions) => (await import('./machine/doctor.js')).doctorCommand(options)));
  const watch = cli
    .command('watch')
    .description('watch a running cluster, say what a failover would cost now, and report each one')
    .option('--patroni <url>', 'REST API of a member, https://node1:PORT; give several in case one is down', collect)
    .option('--dcs <url>', 'its DCS, etcd[+https]://host1:PORT,host2:PORT, for exact times (default: ask Patroni)')
    .option('--route <name=host:port>', 'how clients reach it, as in `hatest` (default: the list of members)', collect);
  addSessionOptions(watch, 'user with pg_monitor')
    .option('--cacert <file>', 'CA that signed the certificate of the REST API')
    .option('--cert <file>', 'client certificate for the REST API')
    .option('--key <file>', 'its key (default: in the same file)')
    .option('--insecure', 'accept any certificate of the REST API and of etcd')
    .option('--dcs-cacert <file>', 'CA that signed the certificate of etcd (default: --cacert)')
    .option('--dcs-cert <file>', 'client certificate for etcd')
    .option('--dcs-key <file>', 'its key (default: in the same file)')
    .option('--rate <n>', 'writes per second on each route', '10')
    .option('--read-only', 'write nothing, not even the table of `hatest`', false)
    .addOption(RUNNING_OPTION)
    .option('--interval <length>', 'time between two forecasts', '1min')
    .option('--connect-timeout <length>', 'wait for a connection', '1s')
    .option('--statement-timeout <length>', 'wait for an answer', '3s')
    .addOption(outOption('where the reports go'))
    .action(
      act(async (options: WatchCommandOptions) => {
        keepHeapSmall();
        return (await import('./watch/watch.js')).watchCommand(options);
      }),
    );
  const hatest = cli
    .command('hatest')
    .description('write to (or only read from) any cluster, survive outages, and summarize them at Ctrl-C')
    .argument('[port]', 'port of the proxy or of PostgreSQL, for a single target')
    .option('--host <name>', 'server (default: PGHOST, or localhost)')
    .option('--route <name=host:port>', 'several side by side: h1,h2:port or postgres://…, as in libpq', collect);
  addSessionOptions(hatest, 'user')
    .option('--rate <n>', 'attempts per second', '10')
    .option('--read-only', 'do not write; show which node answers, recovery and staleness (for replicas)', false)
    .option('--drop', 'drop the table at the end', false)
    .option('--duration <length>', 'stop after this time: 30s, 5min')
    .option('--interval <length>', 'time between two lines; 0 prints a line for each attempt', '1s')
    .option('--connect-timeout <length>', 'for each attempt', '1s')
    .option('--statement-timeout <length>', 'for each attempt', '2s')
    .option('--json', 'print one JSON document on stdout, and progress on stderr', false)
    .addHelpText('after', HATEST_HELP)
    .action(
      act(async (port: string | undefined, options: HatestCommandOptions) =>
        (await import('./watch/hatest.js')).hatestCommand(port, options),
      ),
    );
  return announceIgnoredOptions(shortenMainHelp(cli, EXIT_CODES));
}

const HATEST_CODES = {
  0: 'no acknowledged write is missing, even after outages',
  1: 'commits are missing, the table has extra rows, or two nodes took writes',
  2: 'undetermined',
  3: 'the table is not ours or cannot be created',
  64: 'bad usage',
};
const HATEST_HELP = `${formatExitCodes(HATEST_CODES, {})}\nWith several routes the worst code counts: 1 before 2 before 0.`;

/** The login and the table, which `watch` and `hatest` take alike. `user` says whom `--user` should name. */
function addSessionOptions(command: Command, user: string): Command {
  return command
    .option('--user <name>', `${user} (default: PGUSER, or your user name)`)
    .option('--dbname <name>', 'database or connection string (default: PGDATABASE, or the user)')
    .option('-W, --password', 'ask for the password instead of using PGPASSWORD or the password file')
    .option('-w, --no-password', 'never ask for a password')
    .option('--sslmode <mode>', 'as in libpq (default: PGSSLMODE, or prefer)')
    .option('--table <schema.name>', 'created on demand; a table that hatest did not create is refused');
}
