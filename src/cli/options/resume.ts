import type { Command } from 'commander';
import { UsageError } from '../../core/errors.js';
import { SPREAD } from '../../commands/request/parts.js';

/** They say where the runs go and how the result is printed, not what is run. */
const ALWAYS = ['resume', 'dsn', 'junit', 'json', ...Object.keys(SPREAD)];

/** Adds `--resume DIR`. `own` names the options of this command that may go with it, and `arguments` if those may. */
export function addResumeOption(
  command: Command,
  description: string,
  own: readonly string[] | (() => readonly string[]),
): Command {
  return command.option('--resume <dir>', description).hook('preAction', () => {
    if (command.getOptionValue('resume') !== undefined)
      refuseBesideResume(command, typeof own === 'function' ? own() : own);
  });
}

/** @throws UsageError `RESUME` for anything on the command line that the directory has decided already. */
export function refuseBesideResume(command: Command, own: readonly string[]): void {
  const isRefused = (name: string) =>
    command.getOptionValueSource(name) === 'cli' && ![...ALWAYS, ...own].includes(name);
  const option = command.options.find((one) => isRefused(one.attributeName()));
  const other = option?.long ?? (own.includes('arguments') ? undefined : command.args[0]);
  if (other === undefined) return;
  throw new UsageError(`expected --resume without ${other}: the directory already says what to run`, {
    code: 'RESUME',
  });
}
