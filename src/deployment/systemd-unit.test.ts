import { expect, it } from 'vitest';
import { pick, seededRandom } from '../core/random.js';
import { parseVariables } from '../cluster/source/env-file.js';
import { openDeployedFiles } from '../cluster/source/file-system.js';
import { parseUnit, readEnvironmentFiles, readUnitCommand } from './systemd-unit.js';

it('reads the command of a unit with its drop-in and its file of variables', async () => {
  const unit = parseUnit([
    { path: 'unit', text: '[Service]\nEnvironment="A=1 2" B=old\nEnvironmentFile=-/etc/x\nExecStart=/bin/other' },
    { path: 'drop', text: '[Service]\nExecStart=\nExecStart=/bin/nice /bin/x --a=${A} \\\n# note\n  -c2 $B $UNSET' },
  ]);
  const env = await readEnvironmentFiles(
    unit,
    openDeployedFiles([{ path: 'env', deployedAt: '/etc/x', text: 'B=-b 3' }]),
  );
  expect(readUnitCommand(unit, 'x', env).args?.map(({ path, line, text }) => `${path}:${line} ${text}`)).toEqual([
    'drop:3 --a=1 2',
    'drop:5 -c2',
    'env:1 -b',
    'env:1 3',
  ]);
  expect(readUnitCommand(unit, 'other', env).args).toBeUndefined();
});

it.each([
  ['[Member]\nA = 1', ['1']],
  ['A="new" # note', ['new# note']],
  ['A=new # note', ['new # note']],
  ['export A=1\n; B=2', []],
  ['A=1\nB=$A', ['1', '$A']],
  ['A=a,\\\nb', ['a,b']],
  ['A="\\n\\""', ['\\n"']],
])('reads %j as systemd does', (text, values) => {
  expect(parseVariables({ path: 'e', text }, 'systemd').map(({ value }) => value)).toEqual(values);
});

it('reads back any quoted value in the same way, whoever the reader is', () => {
  const random = seededRandom(98);
  for (let round = 0; round < 300; round += 1) {
    const value = Array.from({ length: 8 }, () => pick(random, 'a #;="\'\\\n'.split(''))).join('');
    const file = { path: 'e', text: `A="${value.replaceAll(/["\\]/g, '\\$&')}"\nB=1\n` };
    expect(parseVariables(file, 'systemd').map((one) => one.value)).toEqual([value, '1']);
    expect(parseVariables(file)).toEqual(parseVariables(file, 'systemd'));
  }
});
