import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { fileOfScenario } from '../scenario/file/files.js';
import { columns } from '../verdict/report/terminal/text.js';
import { withNamedConsent } from './options/ssh-options.js';
import { program } from './program.js';

function listCommands(command: Command): Command[] {
  return [command, ...command.commands.flatMap(listCommands)];
}

function printHelp(command: Command): string {
  let text = '';
  command.configureOutput({ writeOut: (part) => void (text += part), getOutHelpWidth: () => 80 }).outputHelp();
  return text;
}

const HELPS = listCommands(program(() => undefined)).map((command) => [command.name(), printHelp(command)] as const);
const EXAMPLES = HELPS.flatMap(([, help]) => {
  const examples = help.split('\nExamples:\n')[1]?.replaceAll('\\\n', '') ?? '';
  return examples.match(/(?<=^ +patroni-chaos )[^#\n]+/gm) ?? [];
});

it.each(HELPS)('the help of %s fits 80 columns', (_name, help) => {
  expect(help.split('\n').filter((line) => columns(line) > 80)).toEqual([]);
});

it.each(['run', 'campaign', 'audit', 'drill'])('the help of %s has examples', (name) => {
  expect(EXAMPLES.filter((example) => example.startsWith(`${name} `)).length).toBeGreaterThan(1);
});

it.each(['audit', 'drill'])('the help of %s lists each drill with its scenario', (name) => {
  const help = new Map(HELPS).get(name);
  expect(help).toMatch(/^ {2}host-dies +leader-kill$/m);
  expect(help).toMatch(/^ {2}short-cut +\(none\)$/m);
});

it.each(EXAMPLES)('the parser takes the example %s', async (example) => {
  const words = example.trim().split(/ +/);
  const cli = program(() => undefined);
  const called: Command[] = [];
  let warnings = '';
  for (const command of cli.commands)
    command.configureOutput({ writeErr: (text) => void (warnings += text) }).action(() => void called.push(command));
  await cli.parseAsync(withNamedConsent(['node', 'patroni-chaos', ...words]));
  expect([called.map((command) => command.name()), warnings]).toEqual([[words[0]], '']);
  const scenarios = called.flatMap(({ args }) => args).filter((operand) => !/[./]/.test(operand));
  expect(scenarios.filter((name) => fileOfScenario(name) === undefined)).toEqual([]);
});
