import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { openDump } from './dump-file.js';

const SQL = "INSERT INTO t VALUES ('Zoë');\n".repeat(5000);

async function read(content: Buffer): Promise<string> {
  const file = join(tmpdir(), 'shop.backup');
  writeFileSync(file, content);
  return (await buffer((await openDump(file)).read())).toString();
}

it.each([
  ['with a byte-order mark', Buffer.from(`\ufeff${SQL}`)],
  ['packed with gzip', gzipSync(SQL)],
])('reads SQL %s', async (_how, content) => {
  expect(await read(content)).toBe(SQL);
});

it.each([`\ufeff${SQL}`, SQL])('refuses SQL in UTF-16, as psql does', async (text) => {
  await expect(read(Buffer.from(text, 'utf16le'))).rejects.toMatchObject({ code: 'FILE_ENCODING' });
});

it('refuses half a gzip file, and a file of another program', async () => {
  await expect(read(gzipSync(SQL).subarray(0, -20))).rejects.toThrow('shop.backup: unexpected end of file');
  await expect(read(Buffer.from('SQLite format 3\0'))).rejects.toThrow('expected SQL or a pg_dump archive');
});
