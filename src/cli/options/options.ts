import { InvalidArgumentError, Option, type Command } from 'commander';
import { parseDuration } from '../../core/units.js';
import { REPLICATION_MODES } from '../../cluster/topology/replication-modes.js';
import { PATRONI_SOURCE_OPTION, SUITE_OPTION, VERSIONS_OPTION } from './package-options.js';
import { addDataOptions } from './data-options.js';
import { parseVia } from '../../cluster/components/via.js';
import { NOT_ON_PROJECTS } from '../../commands/request/parts.js';
import { addConfigOptions } from './config-options.js';

/** Parses a whole number. @throws InvalidArgumentError, which commander turns into exit code 64. */
export function wholeNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('Expected a whole number of at most 9 digits.');
  return Number(text);
}

/** Parses a seed: also seconds since 1970, or the number of a CI job. @throws InvalidArgumentError */
export function seedNumber(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError('Expected a whole number of at most 15 digits.');
  return Number(text);
}

/** Parses a whole number above 0. @throws InvalidArgumentError */
function positiveNumber(text: string): number {
  const value = wholeNumber(text);
  if (value === 0) throw new InvalidArgumentError('Expected at least 1.');
  return value;
}

/** Collects the values of an option that may be given several times. */
export function collect(value: string, before: readonly string[] = []): string[] {
  return [...before, value];
}

/** Joins the values of an option that takes a list with commas. */
export function joinLists(value: string, before?: string): string {
  return before === undefined ? value : `${before},${value}`;
}

/** The replication mode of a stack. */
export function replicationOption(instead: string): Option {
  return new Option('--replication <mode>', `instead of the ${instead}`).choices(REPLICATION_MODES);
}

export function outOption(description: string, usual = 'reports'): Option {
  return new Option('--out <dir>', description).default(usual);
}

export const JSON_OPTION = new Option('--json', 'print one JSON document on stdout').default(false);

export const PROFILE_OPTION = new Option('--profile <name>', 'a set of timers: fast, production or reference');

/** Which scenarios to run. */
export function addSelection(command: Command): Command {
  return command
    .argument('[name|file.yaml...]', 'a scenario from `list`, or a file')
    .option('--all', 'the whole catalogue', false)
    .option('--tag <tag>', 'all scenarios with this tag')
    .option(
      '--only <patterns>',
      'scenarios of the catalogue whose names match: etcd-*,steady; !steady leaves one out',
      joinLists,
    );
}

export const STACK_OPTION = new Option('--stack <file>', 'a stack file, as `import` writes it');

/** Its value is stored under `name`. */
function renameOption(option: Option, name: string): Option {
  return Object.assign(option, { attributeName: () => name });
}

export const parseObjective = lengthOrZero('Expected 0, or a length with its unit: 45s, 2min.');

export function createClientTimeoutOption(): Option {
  const description =
    'how long your applications wait for an answer, where no proxy ends that wait: 10s; 0 is for ever';
  return renameOption(
    new Option('--client-timeout <length>', description).argParser(parseObjective),
    'clientTimeoutMs',
  );
}

export const CLIENTS_OPTION = new Option(
  '--clients <names>',
  'real drivers in the same run: all, some of node-postgres,psycopg,pgjdbc, or a YAML file, also of services',
);

/** `--url`. Its value is `appUrl`, since the `url` of a request is that of Patroni's REST API. */
export const SERVICE_URL_OPTION: Option = renameOption(
  new Option('--url <url>', 'an address of your service that uses the database'),
  'appUrl',
);

/** The options of `addSourceOptions` that name the files of a cluster. */
export const SOURCE_FILES = [
  'patroni',
  'showConfig',
  'envFile',
  'inventory',
  'haproxy',
  'pgbouncer',
  'etcd',
  'keepalived',
  'vipManager',
] as const;

/** Where the configuration of the user's cluster comes from. */
export function addSourceOptions(command: Command): Command {
  return command
    .option('--patroni <file>', 'a patroni.yml, once for each node, or a folder of them', collect)
    .option('--show-config <file>', 'the output of `patronictl show-config`')
    .option('--env-file <file>', 'PATRONI_* variables, and values for placeholders in the files', collect)
    .option('--inventory <file>', "the Ansible inventory for the folder's playbooks", collect)
    .option('--haproxy <file>', 'a haproxy.cfg or a folder of *.cfg; once for each `haproxy -f`', collect)
    .option('--pgbouncer <file>', 'a pgbouncer.ini; once for each host', collect)
    .option('--etcd <file>', "etcd's YAML file, variables or systemd unit; once for each member", collect)
    .option('--keepalived <file>', 'a keepalived.conf; once for each host', collect)
    .option('--vip-manager <file>', "vip-manager's file; once for each node", collect)
    .addOption(viaOption())
    .option('--cacert <file>', 'CA that signed the certificate of the REST API')
    .option('--cert <file>', 'client certificate for the REST API')
    .option('--key <file>', 'its key (default: in the same file)')
    .option('--insecure', 'accept any certificate of the REST API');
}

/** The user's own compose project, which decides what all other options would choose. */
export function addProjectOptions(command: Command, conflicts: readonly string[]): Command {
  const names = (text: string, before: readonly string[] = []): string[] => [...before, ...text.split(',')];
  return command
    .addOption(viaOption())
    .addOption(
      new Option('--compose <file>', 'break your own compose project; needs --allow-faults').conflicts([
        ...NOT_ON_PROJECTS,
        ...conflicts,
      ]),
    )
    .option(
      '--map <what=service>',
      'name your services or hosts, instead of detecting them: patroni=db-a, write=lb:PORT',
      collect,
    )
    .option('--dsn <url>', 'a superuser, if your containers or hosts do not name one')
    .option(
      '--allow-faults',
      "your consent to break your own cluster; with --ssh or --kube, put the cluster's name after it",
      false,
    )
    .addOption(new Option('--allow-faults-on <names>').argParser(names).hideHelp());
}

/** Has other processes run what a command asks for. */
export function addSpreadOptions(command: Command, conflicts: readonly string[] = []): Command {
  return addWorkerOptions(command, conflicts).option(
    '--keep-all',
    'with --queue or --swarm: fetch whole run directories, not only those of runs that did not pass',
    false,
  );
}

/** As `addSpreadOptions`, for a command that always keeps every run. */
export function addWorkerOptions(command: Command, conflicts: readonly string[] = []): Command {
  return command
    .addOption(
      new Option('--workers <n>', 'n runs at a time on this machine, each on its own cluster')
        .argParser(positiveNumber)
        .conflicts([...conflicts]),
    )
    .addOption(
      new Option('--swarm', 'run on every node of the Docker Swarm that the engine manages').conflicts([
        ...conflicts,
        'workers',
      ]),
    )
    .addOption(
      new Option(
        '--queue <url>',
        'leave the runs to `worker` on other machines: postgres://user@host/database',
      ).conflicts([...conflicts]),
    )
    .option(
      '--allow-commands',
      "start a file's services here; run sql and exec steps on your compose project or on other machines",
    );
}

/** What the command line may choose in the place of a scenario's `stack`. */
export function addChoices(command: Command): Command {
  const objective = (flags: string, description: string, name: string): Option =>
    renameOption(new Option(flags, description).argParser(parseObjective), name);
  return addConfigOptions(addDataOptions(command))
    .addOption(objective('--rto <length>', 'fail if writes are down for longer than this: 30s', 'rtoMs'))
    .addOption(
      objective('--rpo <length>', 'fail if more committed writes are lost than this: 0, or a span such as 5s', 'rpoMs'),
    )
    .addOption(createClientTimeoutOption())
    .addOption(PROFILE_OPTION)
    .addOption(replicationOption("scenario's replication"))
    .addOption(SUITE_OPTION)
    .addOption(VERSIONS_OPTION)
    .addOption(PATRONI_SOURCE_OPTION)
    .addOption(CLIENTS_OPTION)
    .option('--app <command>', 'start your service, with DATABASE_URL set; needs --url')
    .addOption(SERVICE_URL_OPTION)
    .option('--routes <names>', 'several routes to the leader at once: all, or a,b; a small load on each');
}

/** Returns the parser of an option that is 0 or a length of time, in ms. */
export function lengthOrZero(refusal: string): (text: string) => number {
  return (text) => {
    const ms = text === '0' ? 0 : parseDuration(text);
    if (ms === null) throw new InvalidArgumentError(refusal);
    return ms;
  };
}

/** Its value is the texts as they were given: that for writes, then that for reads. */
function viaOption(): Option {
  return new Option(
    '--via <host:port>',
    'the endpoint that your applications connect to, or its URL with their user; ' +
      "give a second one for reads (with configuration files: a port or a listener's name)",
  ).argParser((text: string, before: readonly string[] | undefined) => {
    if (!parseVia(text)) throw new InvalidArgumentError("Expected HOST:PORT, a port, or a listener's name.");
    if (before?.length === 2) throw new InvalidArgumentError('Expected it at most twice: for writes, then for reads.');
    return [...(before ?? []), text];
  });
}
