import { expect, it } from 'vitest';
import { readFileSync } from 'node:fs';
import { readInput } from '../input/input.js';
import { writeTree } from '../sources/testing/write-tree.js';

const CHECK = 'option httpchk GET /primary';
const TAG = '  nosync: false';

/** Returns all that a run stores of the sample cluster with these replacements. */
async function storeSample(...changes: [string, string][]): Promise<string> {
  const files = ['db1.yml', 'db2.yml', 'db3.yml', 'haproxy.cfg'].map((name): [string, string] => {
    const text = readFileSync(new URL(`../../../compose/examples/audit/${name}`, import.meta.url), 'utf8');
    return [name, changes.reduce((before, [old, now]) => before.replace(old, now), text)];
  });
  const { stack } = await readInput({ paths: [writeTree(Object.fromEntries(files))] });
  return JSON.stringify(stack);
}

it.each([
  [`${CHECK}?token=MARKER`, 'httpchk GET /primary\\n'],
  [`${CHECK}?key=MARKER&lag=1MB&MARKER HTTP/1.0`, 'GET /primary?lag=1MB HTTP/1.0'],
  ['option httpchk "/primary?token=MARKER"', 'httpchk \\"/primary\\"'],
  ['option httpchk\n  http-check send meth GET uri /primary?token=MARKER', 'uri /primary\\n'],
  [
    'option tcp-check\n  tcp-check send "GET /primary?t=MARKER HTTP/1.0\\r\\n\\r\\n"\n  tcp-check expect string 200',
    'GET /primary HTTP/1.0',
  ],
  [`${CHECK}\nlisten page\n  mode http\n  bind :7009\n  stats uri /MARKER\n  monitor-uri /MARKER`, 'stats uri /\\n'],
])('a twin has no token of %j', async (lines, kept) => {
  const stored = await storeSample([CHECK, lines]);
  expect(stored).toContain(kept);
  expect(stored).not.toContain('MARKER');
});

it('a twin has only the custom tags that a health check asks for', async () => {
  const stored = await storeSample([TAG, `${TAG}\n  api: MARKER\n  zone: west`], [CHECK, `${CHECK}?tag_zone=west`]);
  expect(stored).toContain('"zone":"west"');
  expect(stored).toContain('GET /primary?tag_zone=west');
  expect(stored).not.toContain('MARKER');
});
