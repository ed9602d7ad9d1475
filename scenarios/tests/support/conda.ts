import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { findProgram } from '../../../src/core/programs.js';

export const [CONDA] = ['micromamba', 'mamba', 'conda'].flatMap((program) => findProgram(program) ?? []);

/** The prefix with these packages of conda-forge. It is kept for later tests, where every user can read it. */
export async function condaPrefix(name: string, packages: readonly string[]): Promise<string> {
  const prefix = join('/var/tmp', `patroni-chaos-${process.getuid?.()}-${name}`);
  // Written last, so an interrupted installation is made again.
  const done = join(prefix, 'installed');
  if (existsSync(done)) return prefix;
  rmSync(prefix, { recursive: true, force: true });
  const options = ['--yes', '--quiet', '--override-channels', '--channel', 'conda-forge', '--prefix', prefix];
  await execa(CONDA ?? 'micromamba', ['create', ...options, ...packages], { stdin: 'ignore' });
  writeFileSync(done, '');
  return prefix;
}
