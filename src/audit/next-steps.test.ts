import { expect, it } from 'vitest';
import type { Input } from './input.js';
import { listQuestions } from './next-steps.js';

const ask = (...options: string[]) =>
  listQuestions(
    options.map((option) => ({ option })),
    { answersFile: 'audit-answers.yaml' } as Input,
    {},
  )?.lines.map((line) => line.replace(/:.*/, ''));

it('asks for the environment before many variables that may come from it', () => {
  const many = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => `--extra-vars ${name}=VALUE`);
  expect(ask(...many, '--env-file FILE', '--nodes N')).toEqual(['--env-file', '--nodes']);
  expect(ask(...many)).toHaveLength(6);
  expect(ask('--extra-vars a=VALUE', '--env-file FILE')).toEqual(['--extra-vars a', '--env-file']);
});
