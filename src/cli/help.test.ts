import { join } from 'node:path';
import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { checkCampaign, type CampaignCommandOptions } from '../commands/campaign/check-campaign.js';
import { packageRoot } from '../core/paths.js';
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

function printWholeHelp(name: string): { command: Command; all: string } {
  const command = program(() => undefined).commands.find((one) => one.name() === name) as Command;
  let all = '';
  command.configureOutput({ writeOut: (part) => void (all += part), getOutHelpWidth: () => 80 });
  expect(() => command.parse(['--help-all'], { from: 'user' })).toThrow(expect.objectContaining({ exitCode: 0 }));
  return { command, all };
}

const HELPS = listCommands(program(() => undefined)).map((command) => [command.name(), printHelp(command)] as const);
const EXAMPLES = HELPS.flatMap(([, help]) => {
  const examples = help.split('\nExamples:\n')[1]?.replaceAll('\\\n', '') ?? '';
  return examples.match(/(?<=^ +patroni-chaos )[^#\n]+/gm) ?? [];
});

it.each(HELPS)('the help of %s fits 80 columns', (_name, help) => {
  expect(help.split('\n').filter((line) => columns(line) > 80)).toEqual([]);
});

it('the main help is one screen, and --help-all has every command', () => {
  const cli = program(() => undefined);
  const names = cli.commands.map((command) => command.name());
  const listNames = (help: string): string[] => help.match(/(?<=^ {2})[a-z]+(?= {2})/gm) ?? [];
  const short = printHelp(cli);
  expect(short.split('\n').length).toBeLessThanOrEqual(24);
  expect(names).toEqual(expect.arrayContaining(listNames(short)));
  let all = '';
  cli.configureOutput({ writeOut: (part) => void (all += part) });
  expect(() => cli.parse(['--help-all'], { from: 'user' })).toThrow(expect.objectContaining({ exitCode: 0 }));
  expect(listNames(all)).toEqual(expect.arrayContaining(names));
  expect(all).toContain('Exit codes:');
});

it.each(['run', 'campaign', 'audit', 'drill'])('the help of %s has examples', (name) => {
  expect(EXAMPLES.filter((example) => example.startsWith(`${name} `)).length).toBeGreaterThan(1);
});

it.each(['run', 'campaign', 'audit', 'drill'])(
  'the help of %s is short and begins with examples, and --help-all has the rest',
  (name) => {
    const help = new Map(HELPS).get(name) ?? '';
    expect(help.split('\n').length).toBeLessThanOrEqual(60);
    expect(help).toMatch(/^(.*\n){3,6}Examples:\n[^]*\nCommon options:\n/);
    const { command, all } = printWholeHelp(name);
    expect(all.split('\n').filter((line) => columns(line) > 80)).toEqual([]);
    expect(command.options.filter(({ hidden, flags }) => !hidden && !all.includes(flags))).toEqual([]);
  },
);

it.each([
  ['--ttl 25', '--set ttl=VALUE'],
  ['--loop-wait=5', '--set loop_wait=VALUE'],
  ['--patroni patroni.yml', '--config FILE'],
])('run %s points to %s', (words, pointer) => {
  const cli = program(() => undefined);
  let text = '';
  cli.commands[0]?.configureOutput({ writeErr: (part) => void (text += part) });
  expect(() => cli.parse(['run', ...words.split(' ')], { from: 'user' })).toThrow('unknown option');
  expect(text).toContain(pointer);
});

it('a scenario may follow the settings of --set', () => {
  const cli = program(() => undefined);
  const seen: unknown[] = [];
  cli.commands[0]?.action((names, { set }) => void seen.push(names, set));
  cli.parse(['run', '--set', 'ttl=25', 'loop_wait=5', 'leader-kill', '--set', 'retry_timeout=5'], { from: 'user' });
  expect(seen).toEqual([['leader-kill'], ['ttl=25', 'loop_wait=5', 'retry_timeout=5']]);
});

it.each(['audit', 'drill'])('%s --help-all says where the failures are listed', (name) => {
  expect(printWholeHelp(name).all).toMatch(/list\s+--tag\s+acceptance/);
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

const DEFAULT_TIMERS = join(packageRoot(), 'compose/examples/lab-c/patroni.yml');

// A matrix of files sets no timer, and takes no --config.
it.each(EXAMPLES.filter((example) => /--(set|matrix) (?!config=)/.test(example)))(
  "Patroni's default timers allow the example %s",
  async (example) => {
    const words = example.replace('--config patroni.yml', '').trim().split(/ +/);
    const cli = program(() => undefined);
    const checks: Promise<unknown>[] = [];
    // A campaign checks all that a run does, and each combination of its matrix.
    for (const command of cli.commands)
      command.action((names: string | string[], options: CampaignCommandOptions) => {
        checks.push(checkCampaign([names].flat()[0], options));
      });
    cli.parse([...words, '--config', DEFAULT_TIMERS], { from: 'user' });
    expect(await Promise.all(checks)).toHaveLength(1);
  },
);
