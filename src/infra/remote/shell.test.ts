import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { commandLine, READ_COMMAND } from './shell.js';

const run = (line: string, input = '') =>
  spawnSync('sh', ['-c', READ_COMMAND], { input: line + input, encoding: 'utf8' });
const text = fc.string({ unit: fc.constantFrom(...Array.from(`'"\\\n\t $\`;&|*%(){}#!-=cn0é`)) });

it('gives arguments and variables to the command as text', async () => {
  await fc.assert(
    fc.property(fc.array(text), text, (words, value) => {
      const argv = ['sh', '-c', 'printf "%s\\0" "$V" "$@"', 'sh', ...words];
      const { stdout } = run(commandLine(argv, { environment: { V: value } }));
      expect(stdout.slice(stdout.indexOf('\n') + 1).split('\0')).toEqual([value, ...words, '']);
    }),
    { seed: 1, numRuns: 60 },
  );
});

it('leaves the rest of the input to the command', () => {
  expect(run(commandLine(['cat'], {}), 'a\nb').stdout).toMatch(/\na\nb$/);
});

it('keeps the exit code of ssh for ssh', () => {
  expect([3, 255].map((code) => run(commandLine(['sh', '-c', `exit ${code}`], {})).status)).toEqual([3, 254]);
});
