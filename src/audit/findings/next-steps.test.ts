import { expect, it } from 'vitest';
import type { Input } from '../../deployment/input/input.js';
import { chooseStep, listQuestions } from '../../rules/weigh/next-steps.js';

type Doubt = Parameters<typeof chooseStep>[0] & { acceptable?: string[] };

const FILES = { answersFile: 'audit-answers.yaml' } as Input;
const PROJECT: Input = { ...FILES, place: { compose: 'c.yaml', cluster: 'shop', map: ['patroni=a'] } };
const HOSTS = { place: { ssh: 'db1' }, imported: { source: { hosts: {}, launches: [] } } } as unknown as Input;
const READ = 'patroni-chaos audit --ssh HOSTS --static';
const NODES: Doubt = { option: '--nodes N' };
const ABSENT: Doubt = { kind: 'unread', acceptable: ['own.yml'] };
const SCRIPTS: Doubt = { kind: 'left-out', acceptable: ['on_start', 'pre_promote'] };
const FIVE = ['a', 'b', 'c', 'd', 'e'];
const VARIABLES = FIVE.map((name) => ({ option: `--extra-vars ${name}=VALUE` }));

it.each<[string, Input, Doubt[], string[]]>([
  ['five short answers', FILES, VARIABLES, FIVE.map((name) => `--extra-vars ${name}: VALUE`)],
  ['six', FILES, [...VARIABLES, NODES], [READ]],
  ['a file', FILES, [{ option: '--patroni FILE' }], [READ]],
  ['an answer that does not decide', FILES, [NODES, ABSENT], [READ]],
  ['scripts beside an unread file', FILES, [SCRIPTS, ABSENT], [READ]],
  ['manifests', FILES, [ABSENT, { option: '--kube A/B' }], ['patroni-chaos audit --kube A/B --static']],
  ['a project', PROJECT, [ABSENT], ['patroni-chaos audit --compose c.yaml --cluster shop --static']],
  [
    'scripts that no twin runs',
    PROJECT,
    [NODES, SCRIPTS],
    ['--nodes: N', 'on_start: REASON', 'pre_promote: REASON', 'patroni-chaos drill --compose c.yaml --map patroni=a'],
  ],
  ['a file that the hosts do not show', HOSTS, [ABSENT], ['--accept own.yml=REASON']],
])('prints all that decides, or one command, for %s', (_name, input, doubts, printed) => {
  const steps = doubts.map((doubt) => ({ ...chooseStep(doubt, input), acceptable: doubt.acceptable }));
  const { lines = [], options = [], commands = [] } = listQuestions(steps, input, {}) ?? {};
  const all = [...lines, ...options, ...commands.map(({ command }) => command)];
  expect(all.map((line) => line.replace(/ +#.*/, ''))).toEqual(printed);
});
