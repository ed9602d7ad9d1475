import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readAcceptances } from '../../rules/weigh/acceptances.js';
import { codedRows, remedyRows } from '../report/words.js';

function fileWith(text: string): string[] {
  const file = join(mkdtempSync(join(tmpdir(), 'accept-')), 'accepted.yaml');
  writeFileSync(file, text);
  return [file];
}

it('reads files and options, and an option wins', async () => {
  const acceptFile = fileWith('# Reviewed\nno-watchdog: |\n  no device\n  in the cloud\npause: old\n');
  expect(await readAcceptances({ acceptFile, accept: ['pause= until a=b '] })).toEqual({
    'no-watchdog': 'no device in the cloud',
    pause: 'until a=b',
  });
});

it.each(['etcd-addresses', 'etcd-members', 'image-db2', 'node-count', 'data-checksums', 'bind', 'dcs', 'password'])(
  'takes the answer about %s when nothing asks for it any more',
  async (name) => {
    for (const options of [{ acceptFile: fileWith(`${name}: true here\n`) }, { accept: [`${name}=true here`] }])
      expect(await readAcceptances(options, ['image-db1'])).toEqual({ [name]: 'true here' });
  },
);

it.each(['', '# none yet\n'])('accepts nothing for the file %j', async (text) => {
  expect(await readAcceptances({ acceptFile: fileWith(text) })).toEqual({});
});

it.each([
  ['no-wachdog=why', 'got no-wachdog: did you mean no-watchdog?'],
  ['=why', 'expected the name of a warning, got none'],
  ['no-watchdog', 'expected a reason for accepting no-watchdog'],
  ['no-watchdog=  ', 'expected a reason for accepting no-watchdog'],
])('refuses --accept %j', async (text, message) => {
  await expect(readAcceptances({ accept: [text] })).rejects.toThrow(message);
});

it.each([
  ['pause: ok\nno-failsave: why\n', /accepted.yaml:2:1: .*did you mean no-failsafe\?/],
  ['no-watchdog:\n', /accepted.yaml:1:1: expected a reason/],
  ['no-watchdog: true\n', /accepted.yaml:1:14: expected /],
  ['- no-watchdog\n', /accepted.yaml:1:1: expected a map/],
  ['pause: a\npause: b\n', /accepted.yaml:2:1: /],
])('refuses the file %j', async (text, message) => {
  await expect(readAcceptances({ acceptFile: fileWith(text) })).rejects.toThrow(message);
});

it.each(['We don`t mind.', 'We don`t and won`t.'])('shows the reason %j as it is written', (accepted) => {
  const rows = codedRows(remedyRows({ rule: 'pause', severity: 'advice', text: '', at: null, accepted }));
  expect(rows).toEqual([['Accepted', { text: `${accepted} (severity: advice)` }]]);
});
