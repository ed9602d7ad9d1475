import { expect, it } from 'vitest';
import { writeTree } from '../../deployment/sources/testing/write-tree.js';
import { program } from '../program.js';

it('says that no file was read where the folder was forgotten', async () => {
  const results: { exitCode: number; stdout: string }[] = [];
  await program((result) => void results.push(result)).parseAsync(['audit', '--static', '--out', writeTree({})], {
    from: 'user',
  });
  const text = results[0]?.stdout.replaceAll(/\s+/g, ' ');
  expect(text).toMatch(/NO FILES.*No file was read.*patroni-chaos audit \./);
  expect(text).not.toMatch(/In the files/);
  expect(results[0]?.exitCode).toBe(1);
});
