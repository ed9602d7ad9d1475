import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readUserText } from './user-text.js';

const directory = await mkdtemp(join(tmpdir(), 'user-text-'));

async function read(bytes: Buffer): Promise<string> {
  const file = join(directory, 'given.cfg');
  await writeFile(file, bytes);
  return readUserText(file, 'a haproxy.cfg');
}

const text = 'scope: größe\nname: a\n';

describe('a text file of a user', () => {
  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
    ['UTF-16, as PowerShell writes it', Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['big-endian UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
    ['newlines of Windows', Buffer.from(text.replaceAll('\n', '\r\n'))],
  ])('%s', async (_name, bytes) => {
    expect(await read(bytes)).toBe(text);
  });

  it('is refused in another encoding, with what to do', async () => {
    await expect(read(Buffer.from(text, 'latin1'))).rejects.toMatchObject({
      code: 'FILE_ENCODING',
      message: expect.stringContaining('expected a haproxy.cfg in UTF-8') as string,
      hint: expect.stringContaining('iconv') as string,
    });
  });

  it('has at most 1 MiB, even if it has no end', async () => {
    expect(await read(Buffer.alloc(2 ** 20, 'a'))).toHaveLength(2 ** 20);
    await expect(read(Buffer.alloc(2 ** 20 + 1, 'a'))).rejects.toThrow(
      'given.cfg:1:1: expected a haproxy.cfg of at most 1 MiB',
    );
    await expect(readUserText('/dev/zero', 'a haproxy.cfg')).rejects.toMatchObject({ code: 'FILE_TOO_LARGE' });
  });

  it('has to be there', async () => {
    await expect(readUserText(directory, 'a haproxy.cfg')).rejects.toThrow('which is a folder');
    await expect(readUserText(join(directory, 'none'), 'a haproxy.cfg')).rejects.toThrow('which is not there');
  });
});
