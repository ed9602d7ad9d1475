import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { MB, parseSize } from '../../core/size.js';
import { dataOptionsOf } from './data.js';
import { findScenario } from './find.js';
import { parseScenario } from './load.js';
import { loadStackFile } from './stack-file.js';
import { loadToRun } from './to-run.js';
import { requireCommandsAllowed } from './commands.js';

const folder = mkdtempSync(join(tmpdir(), 'data-'));
function file(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}
const sql = file('my shop.sql', 'SELECT;');
file('a.zst', Buffer.from('28b52ffd', 'hex'));
const loaded = await findScenario('loaded-leader-kill');

it('reads a size however it is spelled', async () => {
  const holds = fc.property(fc.nat(), fc.constantFrom('MB', ' MB', 'mb', 'M', 'MiB', 'Mi'), (amount, unit) => {
    expect(parseSize(`${amount}${unit}`)).toBe(amount * MB);
  });
  await fc.assert(holds, { seed: 1 });
  expect(['1.5GB', '10', '1GB.sql', '-1GB'].map(parseSize)).toEqual([1536 * MB, null, null, null]);
});

it("finds files beside the file that names them, also from a run's copy", async () => {
  const stack = file('stack.yaml', 'data: my shop.sql\nbackground: { scripts: [select-only@9, my shop.sql@2] }');
  const scenario = await loadToRun(loaded, { stack });
  const wanted = { data: [sql], background: { scripts: ['select-only@9', `${sql}@2`] }, walToReplay: '500MB' };
  expect(scenario.stack).toMatchObject({ ...wanted, changes: [{}, {}] });
  expect((await parseScenario(stringify(scenario), 'runs/scenario.yaml')).scenario.stack).toMatchObject(wanted);
});

it('lets options change a part of the load, and repeats them all', async () => {
  const { stack } = await loadToRun(loaded, { data: ['1GB', sql], backgroundClients: 8 });
  expect(dataOptionsOf(stack).dataOptions).toBe(
    `--data 1GB --data '${sql}' --background 100 --background-clients 8 --wal-to-replay 500MB`,
  );
  await expect(loadToRun(loaded, { walToReplay: '2' })).rejects.toThrow(
    'expected a size with its unit, from 1MB to 500GB, got "2"',
  );
});

it("asks a worker's permission for the user's files, and not for a size", async () => {
  const [sized, own] = await Promise.all([loadToRun(loaded, {}), loadToRun(loaded, { data: sql })]);
  expect(() => requireCommandsAllowed(sized, false)).not.toThrow();
  expect(() => requireCommandsAllowed(own, false)).toThrow(/my shop.sql runs only .* --allow-commands/);
});

it.each([
  ['data: 1GX', /:1:7: expected a size \(1GB\), SQL or a pg_dump archive, got .*1GX, which is not there/],
  ['data: 100', /:1:7: expected a size/],
  ['data: [1GB, 2GB]', /:1:7: expected one size/],
  ['data: [1GB, a.zst]', /:1:13: .* zstd has packed/],
  ['data: .', /which is a folder/],
  ['background: { scripts: [tpcb] }', /:1:25: expected tpcb-like/],
  ['background: { rate: 0 }', /:1:21: expected transactions a second/],
])('refuses %s', async (text, message) => {
  await expect(loadStackFile(file('bad.yaml', text))).rejects.toThrow(message);
});
