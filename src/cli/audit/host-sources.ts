import { type Command, Option } from 'commander';
import { NOT_ON_PROJECTS } from '../../commands/request/parts.js';
import { SOURCE_FILES } from '../options/options.js';
import { addSshOptions } from '../options/ssh-options.js';
import { addKubeOptions } from '../options/kube-options.js';
import {
  parseEntry,
  parseExtraVars,
  parseNodes,
  parseSite,
  parseWatchdog,
} from '../../deployment/input/parse-facts.js';

const OTHER_SOURCES = [...SOURCE_FILES, 'stack', 'compose'];

/** Adds `--ssh` and `--kube` as the source of a configuration, in place of files and a URL. */
export function addHostSources(command: Command): Command {
  addFactOptions(command, ['ssh', 'kube', 'stack', 'compose']);
  addSshOptions(command, 'read what is in force on these hosts, and change nothing there: db1,db2,db3').option(
    '--cluster <name>',
    'its scope, where a folder or the hosts of --ssh have several',
  );
  command.options.find((option) => option.name() === 'ssh')?.conflicts(OTHER_SOURCES);
  return addKubeOptions(command, 'read what is in force in these pods, and change nothing there', OTHER_SOURCES);
}

/** Adds `--compose` as such a source, and the login with which the state of a running cluster is read. */
export function addComposeOption(command: Command, conflicts: readonly string[]): Command {
  const purpose = 'read what is in force in this running Compose project, and change nothing there';
  return command
    .addOption(new Option('--compose <file>', purpose).conflicts([...NOT_ON_PROJECTS, ...conflicts]))
    .option('--dsn <url>', 'a superuser, if your containers or hosts do not name one');
}

/** `conflicts` are the sources that take no files. */
function addFactOptions(command: Command, conflicts: readonly string[]): Command {
  const option = (flags: string, description: string): Option =>
    new Option(flags, description).conflicts([...conflicts]);
  return command
    .addOption(option('--nodes <n>', 'the number of nodes, where the files do not tell').argParser(parseNodes))
    .addOption(
      option('--watchdog <present|absent>', 'whether Patroni can open a watchdog device').argParser(parseWatchdog),
    )
    .addOption(
      option('--entry <haproxy|pgbouncer>', 'which of the two the applications connect to').argParser(parseEntry),
    )
    .addOption(
      new Option('--site <name=hosts>', 'the hosts of a site, where the files do not tell').argParser(parseSite),
    )
    .addOption(option('--extra-vars <name=value>', 'a variable or fact of Ansible').argParser(parseExtraVars));
}
