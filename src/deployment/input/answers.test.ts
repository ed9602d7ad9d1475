import { expect, it, onTestFinished, vi } from 'vitest';
import { writeTree } from '../sources/testing/write-tree.js';
import { addAnswers } from './answers.js';
import { parseExtraVars } from './parse-facts.js';

async function readVariables(text: string): Promise<unknown> {
  const options = { paths: [writeTree({ 'audit-answers.yaml': text })], extraVars: undefined };
  return (await addAnswers(options, () => undefined)).extraVars;
}

it.each<[string, unknown]>([
  ['no', false],
  ['Yes', true],
  ['true', true],
  ['"no"', 'no'],
  ['16', 16],
  ['"16"', '16'],
  ['16.10', '16.10'],
  ['0750', '0750'],
  ['two words', 'two words'],
  ['{"rc": 0}', { rc: 0 }],
])('takes %s alike in the file and on the command line', async (text, a) => {
  expect([await readVariables(`--extra-vars a: ${text} # ours\r\n`), parseExtraVars(`a=${text}`)]).toEqual([
    { a },
    { a },
  ]);
});

it('keeps the types in a map', async () => {
  const text = '--extra-vars seen: { exists: no }';
  expect(await readVariables(text)).toEqual({ seen: { exists: false } });
});

it('says that the usual file of answers is not read for hosts', async () => {
  const before = process.cwd();
  process.chdir(writeTree({ 'audit-answers.yaml': 'small-dcs: a sample' }));
  onTestFinished(() => process.chdir(before));
  const notify = vi.fn<(text: string) => void>();
  await addAnswers({ ssh: ['db1'], acceptFile: ['audit-answers.yaml'] }, notify);
  await addAnswers({ ssh: ['db1'] }, notify);
  expect(notify.mock.calls).toEqual([[expect.stringContaining('add --accept-file audit-answers.yaml')]]);
});
