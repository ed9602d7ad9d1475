import { Option, type Command } from 'commander';

function repeated(text: string, before: readonly string[] = []): string[] {
  return [...before, text];
}

export const DATA_OPTION = new Option(
  '--data <size|file>',
  "pgbench's tables of that size (1GB), SQL, or a pg_dump archive; repeatable",
).argParser(repeated);

const listed = (text: string, before: readonly string[] = []): string[] => [...before, ...text.trim().split(/\s*,\s*/)];

export const EXTENSION_OPTION = new Option(
  '--extension <names>',
  'install extensions beside those that --data needs: postgis,vector',
).argParser(listed);

export const LOCALE_OPTION = new Option('--locale <names>', 'install locales likewise: de_DE.UTF-8').argParser(listed);

/** The options for the stack's keys `data`, `extensions`, `locales`, `background` and `walToReplay`. */
export function addDataOptions(command: Command): Command {
  const number = (text: string): string | number => (Number.isNaN(Number(text)) ? text : Number(text));
  return command
    .addOption(DATA_OPTION)
    .addOption(EXTENSION_OPTION)
    .addOption(LOCALE_OPTION)
    .option('--background <rate>', 'a load by pgbench: transactions a second, or max', number)
    .option('--background-clients <n>', 'its sessions (default: 4)', number)
    .option('--background-script <file>', 'its script, with an optional @weight (default: tpcb-like)', repeated)
    .option('--wal-to-replay <size>', 'write this much WAL after the last checkpoint: 2GB');
}
