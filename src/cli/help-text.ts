import { Help, type Command } from 'commander';

const USUAL_CODES = { 3: 'environment or harness error', 64: 'bad usage or bad file', 130: 'interrupted' };

/** The exit codes at the end of a help, one on each line. `shared` are those that most commands have. */
export function formatExitCodes(own: Record<number, string>, shared: Record<number, string> = USUAL_CODES): string {
  const lines = Object.entries({ ...shared, ...own }).map(([code, meaning]) => `  ${code.padEnd(4)} ${meaning}`);
  return ['', 'Exit codes:', ...lines].join('\n');
}

/** The examples of a help: the arguments of each, by its purpose. */
function formatExamples(examples: Record<string, string>): string {
  const lines = Object.entries(examples).map(([purpose, args]) => `  # ${purpose}\n  patroni-chaos ${args}`);
  return ['', 'Examples:', ...lines].join('\n');
}

/**
 * Makes `--help` begin with the examples, and list only the `common` options, by their names with spaces between them.
 * `--help-all` lists every option, and then the `appendix`.
 */
export function shortenHelp(
  command: Command,
  examples: Record<string, string>,
  common: string,
  appendix = '',
): Command {
  const names = [...common.split(' '), 'help-all'];
  const inherited = command.configureHelp();
  return command
    .option('--help-all', 'show all options')
    .on('option:help-all', () => {
      command
        .configureHelp({ ...inherited, formatHelp: (_command, helper) => formatHelp(command, helper) + appendix })
        .help();
    })
    .configureHelp({
      ...inherited,
      formatHelp,
      visibleOptions: () => names.flatMap((name) => command.options.filter((option) => option.name() === name)),
      visibleArguments: () => [],
      groupItems: (_all, visible) => new Map([['Common options:', visible]]),
    });

  function formatHelp(_command: Command, helper: Help): string {
    const [usage, description, ...lists] = Help.prototype.formatHelp.call(helper, command, helper).split('\n\n');
    return [usage, `${description}\n${formatExamples(examples)}`, ...lists].join('\n\n');
  }
}

/** The commands of the main help, each with a summary that fits one line. */
const EVERYDAY = {
  run: 'start a test cluster, break it, and write a report',
  campaign: 'repeat a scenario, report the timings, and compare settings',
  audit: 'try a dozen failures on a copy of your cluster, and prove each fix',
  drill: 'try those failures on your own cluster, with your consent',
  list: 'list the scenarios, beginning with the ten to try first',
  up: 'start a test cluster and leave it running, or show those that run',
  down: 'remove the test clusters that were left running',
  setup: 'prepare this machine: engine, Compose, images',
};

/** Makes the main help one screen. `--help-all` lists every command, and then the `appendix`. Call it last. */
export function shortenMainHelp(cli: Command, appendix: string): Command {
  const whole = cli.configureHelp();
  const formatHelp = (_command: Command, helper: Help): string => {
    const [usage, description] = Help.prototype.formatHelp.call(helper, cli, helper).split('\n\n');
    const width = Math.max(...Object.keys(EVERYDAY).map(({ length }) => length));
    const commands = Object.entries(EVERYDAY).map(([name, summary]) => `  ${name.padEnd(width)}  ${summary}`);
    const further = [
      '  patroni-chaos run leader-kill   a first run',
      '  patroni-chaos COMMAND --help    the options of a command',
      '  patroni-chaos --help-all        all commands, and the exit codes',
      '  patroni-chaos --version         the version',
    ];
    return [usage, '', description, '', 'Everyday commands:', ...commands, '', 'Next:', ...further, ''].join('\n');
  };
  // As an option of the program, it would also be taken from `run --help-all`.
  const parseOptions = cli.parseOptions.bind(cli);
  cli.parseOptions = (words) =>
    words[0] === '--help-all' ? cli.configureHelp(whole).addHelpText('after', appendix).help() : parseOptions(words);
  return cli.configureHelp({ ...whole, formatHelp });
}
