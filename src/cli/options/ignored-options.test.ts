import type { Command, Option } from 'commander';
import { describe, expect, it } from 'vitest';
import { program } from '../program.js';

const leavesOf = (command: Command): Command[] =>
  command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf);
const pathOf = (command: Command): string[] => (command.parent ? [...pathOf(command.parent), command.name()] : []);

/** Parses a command line, and runs nothing. */
async function parse(words: readonly string[]): Promise<{ said: string; options: Record<string, unknown> }> {
  const result = { said: '', options: {} };
  const cli = program(() => undefined);
  for (const command of leavesOf(cli)) {
    command.configureOutput({ writeErr: (text) => void (result.said += text) });
    command.action(() => void (result.options = command.opts()));
  }
  await cli.parseAsync(words, { from: 'user' });
  return result;
}

const PAIRS = [
  ['11', '22'],
  ['11s', '22s'],
  ['one/a', 'two/b'],
  ['patroni=forky', 'etcd=trixie'],
  ['patroni=4.0.7', 'haproxy=3.0.11'],
  ['2', '3'],
  ['present', 'absent'],
  ['haproxy', 'pgbouncer'],
];

/** Two values that the option takes. */
function valuesFor(option: Option): string[] {
  const isTaken = (value: string): boolean => {
    try {
      option.parseArg?.(value, undefined);
      return true;
    } catch {
      return false;
    }
  };
  return option.argChoices?.slice(0, 2) ?? PAIRS.find((pair) => pair.every(isTaken)) ?? [];
}

function lineFor(command: Command, option?: Option): string[] {
  const mandatory = command.options.filter((one) => one.mandatory && one !== option);
  return [
    ...pathOf(command),
    ...command.registeredArguments.filter(({ required }) => required).map(() => 'x'),
    ...mandatory.flatMap(({ long = '' }) => [long, 'x']),
    ...(/^(context|kubeconfig|tools-image)$/.test(option?.name() ?? '') ? ['--kube', 'a/b'] : []),
  ];
}

const ADD_UP = new Set(
  (
    'allow-faults-on background-script data drills env-file extension faults haproxy locale map matrix only patroni ' +
    'route running ssh suites versions via etcd keepalived vip-manager accept accept-file with-fix inventory pgbouncer ' +
    'extra-vars config set site'
  ).split(' '),
);

describe.each(leavesOf(program(() => undefined)).map((one) => [pathOf(one).join(' '), one] as const))(
  '%s',
  (_name, command) => {
    it('adds up each repeated option, or says which value it ignores', async () => {
      for (const option of command.options.filter(({ required, optional }) => required || optional)) {
        const { long = '' } = option;
        const [first = '', second = ''] = valuesFor(option);
        const { said, options } = await parse([...lineFor(command, option), long, first, long, second]);
        if (ADD_UP.has(option.name())) {
          const kept = JSON.stringify(options[option.attributeName()]);
          for (const word of [first, second].flatMap((value) => value.split('='))) expect(kept, long).toContain(word);
          expect(said, long).toBe('');
        } else
          expect(said, long).toContain(
            /^--(power|app$)/.test(long) ? `an earlier ${long} is` : `${long} ${first} is ignored`,
          );
      }
    });
  },
);

it('refuses a surplus argument of any command', async () => {
  const commands = leavesOf(program(() => undefined));
  for (const command of commands.filter((one) => one.registeredArguments.every(({ variadic }) => !variadic)))
    await expect(parse([...lineFor(command), '1', '2'])).rejects.toMatchObject({ code: 'commander.excessArguments' });
});

it.each([
  ['run --seed 1 --seed 1', ''],
  ['run --seed 1 --seed=2', '--seed 1 is ignored: only the last counts, 2'],
  ['import -o a --output b', '--output a is ignored: only the last counts, b'],
  [
    'run --dsn postgres://a:secret@/x --dsn password=secret',
    '--dsn postgres://…@/x is ignored: only the last counts, password=…',
  ],
  [
    'up --versions patroni=forky,etcd=forky --versions patroni=trixie',
    '--versions patroni=forky is ignored: only the last counts, patroni=trixie',
  ],
  ['audit --patroni a --cacert ca.pem', '--cacert is ignored: it is for an https URL'],
  ['audit https://db1 --cacert ca.pem --cert c.pem', ''],
  ['audit --ssh db1 --cert c.pem --dsn user=a', ''],
])('%s says "%s"', async (line, warning) => {
  expect((await parse(line.split(' '))).said).toBe(warning && `warning: ${warning}\n`);
});

const FILES = ['--patroni', '--show-config', '--env-file', '--haproxy', '--pgbouncer'];
const WHOLE = ['--stack', '--compose', '--ssh', '--kube', '--resume'];

it.each([...WHOLE.flatMap((one, index) => [...FILES, ...WHOLE.slice(index + 1)].map((other) => [one, other]))])(
  'an audit refuses %s with %s',
  async (one, other) => {
    await expect(parse(['audit', one, 'a/b', other, 'c/d'])).rejects.toThrow(/cannot be used with|--resume without/);
  },
);
