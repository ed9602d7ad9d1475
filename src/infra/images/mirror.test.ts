import { expect, it } from 'vitest';
import { imagesDirectory } from '../../core/paths.js';
import { archiveOf } from './archive.js';
import { contextOnDebian, MIRROR_VARIABLE, namedMirror } from './mirror.js';

const FILES = { folder: imagesDirectory(), paths: ['Dockerfile'] };

it.each(['mirror/debian', 'ftp://mirror/debian', 'http://me:secret@mirror/debian', 'http://a b', 'http://a:b/'])(
  'refuses the mirror %s without printing it',
  (value) => {
    expect(() => namedMirror({ [MIRROR_VARIABLE]: value })).toThrow(
      new RegExp(`^expected an address such as \\S+ in ${MIRROR_VARIABLE}$`),
    );
  },
);

it('switches to the mirror before anything else, and trusts authorities only for https', async () => {
  const contextWith = async (url: string) => String(await contextOnDebian(FILES, { [MIRROR_VARIABLE]: url }));
  const plain = await contextWith('http://mirror.test:8081/debian/');
  expect(plain).toContain('-slim AS base\nCOPY mirror/ /opt/mirror/\nRUN sh /opt/mirror/use\n');
  expect(plain).toContain('http://mirror.test:8081/debian\0');
  expect(plain).not.toContain('BEGIN CERTIFICATE');
  expect(await contextWith('https://mirror.test/debian')).toContain('BEGIN CERTIFICATE');
  expect(await contextOnDebian(FILES, {})).toEqual(await archiveOf(FILES));
});
