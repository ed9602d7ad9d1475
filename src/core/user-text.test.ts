import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeLossless, encodeLossless, readUserText, readUserTextOrLatin1 } from './user-text.js';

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
      message: expect.stringContaining('given.cfg:1:10: expected a haproxy.cfg in UTF-8, got the byte 0xf6') as string,
      hint: expect.stringContaining('iconv') as string,
    });
  });

  it('may mix UTF-8 and Latin-1 where its program takes any bytes, but not be UTF-16 without a mark', async () => {
    const file = join(directory, 'mixed.cfg');
    await writeFile(file, Buffer.concat([Buffer.from('\uFEFF# € 𐂀\r\n'), Buffer.from(text, 'latin1')]));
    expect(await readUserTextOrLatin1(file, 'a haproxy.cfg')).toBe(`# € 𐂀\n${text}`);
    await writeFile(file, Buffer.from(text, 'utf16le'));
    await expect(readUserTextOrLatin1(file, 'a haproxy.cfg')).rejects.toThrow('mixed.cfg:1:2: expected a haproxy.cfg');
  });

  it('keeps its bytes through a decoding and an encoding', () => {
    const part = fc.oneof(
      fc.uint8Array({ maxLength: 4 }),
      fc.constantFrom('ä', '€', '\u{10080}', '\ufffd').map((one) => Buffer.from(one)),
    );
    const holds = fc.property(fc.array(part), (parts) => {
      const bytes = Buffer.concat(parts);
      expect(encodeLossless(decodeLossless(bytes)).toString('hex')).toBe(bytes.toString('hex'));
    });
    fc.assert(holds, { seed: 1, numRuns: 500 });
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
