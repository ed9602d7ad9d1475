import { InvalidArgumentError, type Command } from 'commander';

/** Parses `db1,admin@db2`. A destination must not look like an option of ssh, or mean anything to a shell. */
export function destinations(text: string, before: readonly string[] = []): string[] {
  const named = text.split(',').map((word) => word.trim());
  if (named.some((word) => !/^\w[\w.@:/[\]-]*$/.test(word))) {
    throw new InvalidArgumentError('Expected hosts as ssh takes them, with commas: db1,admin@db2,ssh://db3:2222.');
  }
  return [...before, ...named];
}

/** Adds the options that name real hosts. */
export function addSshOptions(command: Command, purpose: string): Command {
  return command
    .option('--ssh <hosts>', purpose, destinations)
    .option('--ssh-config <file>', 'instead of ~/.ssh/config, as for `ssh -F`');
}
