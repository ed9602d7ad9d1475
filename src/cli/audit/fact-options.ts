import { Option, type Command } from 'commander';
import { parseExtraVars, parseNodes, parseWatchdog } from '../../deployment/input/parse-facts.js';

/** `conflicts` are the sources that take no files. */
export function addFactOptions(command: Command, conflicts: readonly string[]): Command {
  const option = (flags: string, description: string): Option =>
    new Option(flags, description).conflicts([...conflicts]);
  return command
    .addOption(option('--nodes <n>', 'the number of nodes, where the files do not tell').argParser(parseNodes))
    .addOption(
      option('--watchdog <present|absent>', 'whether Patroni can open a watchdog device').argParser(parseWatchdog),
    )
    .addOption(
      option('--extra-vars <name=value>', 'a variable or fact of Ansible; it is stored, so give no secret').argParser(
        parseExtraVars,
      ),
    );
}
