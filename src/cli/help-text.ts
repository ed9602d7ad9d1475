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
