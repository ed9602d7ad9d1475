import { isDeepStrictEqual } from 'node:util';
import type { Command, Option, OptionValues } from 'commander';
import { withoutPassword } from '../../core/libpq/conninfo.js';
import { maskPasswords, maskUrl } from '../../core/secrets/places.js';

/** Options that have no effect in some company, with the reason. */
const IDLE: readonly { options: string[]; commands: string[]; when: (all: OptionValues) => boolean; why: string }[] = [
  {
    options: ['cacert', 'insecure'],
    commands: ['audit', 'import'],
    when: ({ url }) => !/^https:/i.test(String(url)),
    why: 'it is for an https URL',
  },
  {
    options: ['cert', 'key'],
    commands: ['audit', 'import'],
    when: ({ url, ssh, kube }) => !/^https:/i.test(String(url)) && !ssh && !kube,
    why: 'it is for an https URL, --ssh or --kube',
  },
  { options: ['dcsCacert', 'dcsCert', 'dcsKey'], commands: ['watch'], when: ({ dcs }) => !dcs, why: 'it is for --dcs' },
  {
    options: ['all'],
    commands: ['run', 'matrix'],
    when: ({ tag }) => Boolean(tag),
    why: '--tag chooses the scenarios',
  },
];

/**
 * Has every command below `parent` say on stderr which values of its command line it ignores. Call it after all options
 * are defined. An option needs no mark: it has ignored its earlier values if its last alone gives the same result.
 */
export function announceIgnoredOptions(parent: Command): Command {
  for (const command of parent.commands) {
    const given = new Map<Option, string[]>();
    for (const option of command.options)
      command.on(`option:${option.name()}`, (value: unknown) => {
        if (typeof value === 'string') given.set(option, [...(given.get(option) ?? []), value]);
      });
    command.hook('preAction', () => {
      const repeats = [...given].flatMap(([option, values]) => describeOverruled(command, option, values));
      for (const text of [...repeats, ...describeIdle(command)])
        command.configureOutput().writeErr?.(`warning: ${text}\n`);
    });
    announceIgnoredOptions(command);
  }
  return parent;
}

function describeOverruled(command: Command, option: Option, values: readonly string[]): string[] {
  const last = values.at(-1) ?? '';
  const alone: unknown = option.parseArg ? option.parseArg(last, option.defaultValue) : last;
  const isLastOnly = isDeepStrictEqual(command.getOptionValue(option.attributeName()), alone);
  // Of pairs such as patroni=forky, each key has one value.
  const hasPairs = /=\w+,\.\.\.>/.test(option.flags);
  const items = hasPairs ? values.flatMap((value) => value.split(',').map((pair) => pair.trim())) : values;
  if (!hasPairs && !isLastOnly) return [];
  const keyOf = (item: string): string | undefined => (hasPairs ? item.split('=')[0] : '');
  const show = (value: string): string => withoutPassword((option.long === '--url' ? maskUrl : maskPasswords)(value));
  return [...new Set(items)].flatMap((item) => {
    const winner = items.findLast((other) => keyOf(other) === keyOf(item)) ?? item;
    if (winner === item) return [];
    // A command may hold a password in any form.
    if (option.flags.includes('<command>')) return `an earlier ${option.long} is ignored: only the last counts`;
    return `${option.long} ${show(item)} is ignored: only the last counts, ${show(winner)}`;
  });
}

function describeIdle(command: Command): string[] {
  const all = { ...command.opts(), url: command.args.find((text) => text.includes('://')) };
  const rules = IDLE.filter(({ commands, when }) => commands.includes(command.name()) && when(all));
  return rules.flatMap(({ options, why }) =>
    command.options
      .filter((one) => options.includes(one.attributeName()))
      .filter((one) => command.getOptionValueSource(one.attributeName()) === 'cli')
      .map(({ long }) => `${long} is ignored: ${why}`),
  );
}
