import { expect, it } from 'vitest';
import { packageVersion } from '../core/paths.js';
import { ExitCode } from '../core/errors.js';
import { endWith } from './ending.js';
import { formatJson } from './json-output.js';

const harnessVersion = packageVersion();

it('adds the version to what a long command prints', () => {
  const { stdout } = endWith({ exitCode: ExitCode.pass, document: { verdict: 'pass' }, summary: () => '' }, true);
  expect(JSON.parse(stdout)).toEqual({ harnessVersion, verdict: 'pass' });
});

it('leaves a list a list, and a result its own version', () => {
  const printed = formatJson([{ name: 'a' }, { harnessVersion: '0.0.1' }]);
  expect(JSON.parse(printed)).toEqual([{ harnessVersion, name: 'a' }, { harnessVersion: '0.0.1' }]);
});
