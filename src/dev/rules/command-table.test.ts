import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Option, type Command } from 'commander';
import { expect, it } from 'vitest';
import { groupItems } from '../../cli/help-groups.js';
import { program } from '../../cli/program.js';
import { SPREAD, TARGET } from '../../commands/request/parts.js';
import { packageRoot } from '../../core/paths.js';
import { tableRows } from '../tables/readme-sections.js';

const page = readFileSync(join(packageRoot(), 'docs/reference/commands.md'), 'utf8');
const table = /^## What each command can change\n(.*?)^## /ms.exec(page)?.[1] ?? '';

/** Options that could be taken for a target or a consent, but change nothing about what a command may touch. */
const HARMLESS = [
  ...['ssh-config', 'context', 'kubeconfig', 'cluster', 'via', 'map', 'dsn', 'tools-image', 'keep-all'],
  ...['name', 'shape', 'unit', 'idle', 'topologies'],
];

/** Every command that does something, by the words that call it, in the order of `--help`. */
function commandsByName(): Map<string, Command> {
  const all = [...program(() => undefined).commands];
  return new Map(
    [...groupItems(all, all, () => '').values()].flat().flatMap((command): [string, Command][] => {
      if (command.commands.length === 0) return [[command.name(), command]];
      return command.commands.map((inner) => [`${command.name()} ${inner.name()}`, inner]);
    }),
  );
}

/** The options that the table has to name. One that `--help` has under no heading is new, and may be anything. */
function consequential(commands: readonly Command[]): Set<Option> {
  const options = commands.flatMap((command) => command.options.filter(({ hidden }) => !hidden));
  const headed = [...groupItems(options, options, () => '')];
  const suspects = headed.flatMap(([heading, own]) => (/^(Your own|More)/.test(heading) ? own : []));
  const isSuspect = (option: Option) =>
    suspects.includes(option) ||
    option.attributeName() in { ...TARGET, ...SPREAD } ||
    /^(allow-.*|setup|read-only)$/.test(option.name());
  return new Set(options.filter((option) => isSuspect(option) && !HARMLESS.includes(option.name())));
}

/** Where the table and the commands disagree. A row's first and last cell name its commands and options. */
function disagreements(text: string, commands: ReadonlyMap<string, Command>): string[] {
  const listed = tableRows(text)
    .slice(1)
    .flatMap(([first = '', , consent = '']) => {
      const words = [...`${first} ${consent}`.matchAll(/`([^`]+)`/g)].map(([, word = '']) => word);
      const flags = words.flatMap((word) => /^--[\w-]+/.exec(word) ?? []);
      const names = words.filter((word) => !word.startsWith('--'));
      return names.flatMap((name) => [name, ...flags.map((flag) => `${name} ${flag}`)]);
    });
  const needed = consequential([...commands.values()]);
  const callsOf = (isWanted: (option: Option) => boolean) =>
    [...commands].flatMap(([name, { options }]) => [
      name,
      ...options.filter(isWanted).map(({ long }) => `${name} ${long}`),
    ]);
  const real = callsOf(() => true);
  return [
    ...callsOf((option) => needed.has(option)).flatMap((call) => (listed.includes(call) ? [] : `no row has ${call}`)),
    ...[...new Set(listed)].flatMap((call) => (real.includes(call) ? [] : `there is no ${call}`)),
  ];
}

it('the table of what each command can change has every command, target and consent, and no other', () => {
  expect(disagreements(table, commandsByName())).toEqual([]);
});

it('the table is found wanting for a new command, a new target, a new consent and a wrong row', () => {
  const commands = commandsByName();
  commands.set('wreck', program(() => undefined).command('wreck'));
  commands.get('explore')?.addOption(new Option('--ssh <hosts>'));
  commands.get('drill')?.addOption(new Option('--allow-data-loss')).addOption(new Option('--nomad <job>'));
  expect(disagreements(`${table}\n| \`list\` with \`--kube\` | nothing | none |`, commands)).toEqual([
    'no row has drill --allow-data-loss',
    'no row has drill --nomad',
    'no row has explore --ssh',
    'no row has wreck',
    'there is no list --kube',
  ]);
});

it('--help begins with the everyday commands', () => {
  const help = program(() => undefined).helpInformation();
  const names = [...help.matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name);
  expect(names.slice(0, 4)).toEqual(['run', 'campaign', 'audit', 'drill']);
});
