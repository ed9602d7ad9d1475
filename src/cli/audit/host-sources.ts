import { type Command, Option } from 'commander';
import { SOURCE_FILES } from '../options/options.js';
import { addSshOptions } from '../options/ssh-options.js';
import { addKubeOptions } from '../options/kube-options.js';
import { parseEntry, parseExtraVars, parseNodes, parseWatchdog } from '../../deployment/input/parse-facts.js';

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
      option('--extra-vars <name=value>', 'a variable or fact of Ansible; it is stored, so give no secret').argParser(
        parseExtraVars,
      ),
    );
}
