import type { Command, Option } from 'commander';
import { groupItems } from '../../cli/help-groups.js';
import { program } from '../../cli/program.js';
import { markdownTable } from './readme-sections.js';

/** Every command that does something, by the words that call it, in the order of `--help`. */
export function commandsByName(): Map<string, Command> {
  const all = [...program(() => undefined).commands];
  return new Map(
    [...groupItems(all, all, () => '').values()].flat().flatMap((command): [string, Command][] => {
      if (command.commands.length === 0) return [[command.name(), command]];
      return command.commands.map((inner) => [`${command.name()} ${inner.name()}`, inner]);
    }),
  );
}

/** A section for each command. An option that several have with the same help is described under the first. */
export function optionReference(): string {
  const describedUnder = new Map<string, string>();
  const sections = [...commandsByName()].map(([name, command]) => {
    const help = command.createHelp();
    const rows: string[][] = [];
    const shared = new Map<string, Option[]>();
    for (const option of command.options.filter(({ hidden }) => !hidden)) {
      const row = [`\`${option.flags}\``, help.optionDescription(option).replace(' (default: false)', '')];
      const first = describedUnder.get(row.join()) ?? name;
      describedUnder.set(row.join(), first);
      if (first === name) rows.push(row);
      else shared.set(first, [...(shared.get(first) ?? []), option]);
    }
    const references = [...shared].map(
      ([first, options]) =>
        `As in [\`${first}\`](#${first.replace(' ', '-')}): ${options.map(({ long }) => `\`${long}\``).join(', ')}.`,
    );
    const table = markdownTable([`\`${name} ${command.usage()}\``, command.description()], rows);
    return [`### ${name}`, table, ...references].join('\n\n');
  });
  return sections.join('\n\n');
}
