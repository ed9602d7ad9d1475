import { expect, it } from 'vitest';
import { findCondaMirror, findPypiMirror } from './releases.js';

const MIRROR = 'https://mirror.example.com';

it("takes our variable before pip's and conda's", async () => {
  const theirs = { PIP_INDEX_URL: `${MIRROR}/simple`, CONDA_CHANNEL_ALIAS: `${MIRROR}/` };
  expect(await findPypiMirror(theirs)).toBe(`${MIRROR}/simple`);
  expect(await findCondaMirror(theirs)).toBe(`${MIRROR}/conda-forge`);
  expect(await findPypiMirror({ ...theirs, PATRONI_CHAOS_PYPI_MIRROR: `${MIRROR}/a` })).toBe(`${MIRROR}/a`);
  expect(await findCondaMirror({ ...theirs, PATRONI_CHAOS_CONDA_MIRROR: `${MIRROR}/b` })).toBe(`${MIRROR}/b`);
});

it('refuses a login, and does not show it', async () => {
  const error = await findPypiMirror({ PIP_INDEX_URL: 'https://me:secret@mirror.example.com' }).catch(String);
  expect(error).toContain('has no login');
  expect(error).not.toContain('secret');
});
