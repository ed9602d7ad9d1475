import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readProgramFile, readUserText } from './user-text.js';

const directory = await mkdtemp(join(tmpdir(), 'user-text-'));

async function read(bytes: Buffer): Promise<string> {
  const file = join(directory, 'my given.cfg');
  await writeFile(file, bytes);
  return readUserText(file, 'a haproxy.cfg');
}

const text = 'scope: größe\nname: a\n';

describe('a text file of a user', () => {
  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
    ['newlines of Windows', Buffer.from(text.replaceAll('\n', '\r\n'))],
  ])('%s', async (_name, bytes) => {
    expect(await read(bytes)).toBe(text);
  });

  it.each([
    ['Latin-1', Buffer.from(text, 'latin1'), '1:10', 'LATIN1'],
    ['UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le'), '1:4', 'UTF-16'],
    ['UTF-16', Buffer.from(text, 'utf16le'), '1:2', 'UTF-16'],
  ])('is refused in %s, with a command that can be typed', async (name, bytes, place, from) => {
    await expect(read(bytes)).rejects.toMatchObject({
      code: 'FILE_ENCODING',
      message: expect.stringMatching(
        `my given.cfg:${place}: expected a haproxy.cfg in UTF-8, got .* ${name}`,
      ) as string,
      hint: expect.stringContaining(`iconv -f ${from} -t UTF-8 '${directory}/my given.cfg'`) as string,
    });
  });

  it('may have Latin-1 where its program takes any bytes, and comes with those bytes', async () => {
    const [file, bytes] = [join(directory, 'mixed.cfg'), Buffer.from('# f\xfcr \xe2\x82\xac\r\nglobal', 'latin1')];
    await writeFile(file, bytes);
    expect(await readProgramFile(file, 'a haproxy.cfg')).toEqual({ text: '# f\ufffdr €\nglobal', bytes });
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
