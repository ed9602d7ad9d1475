import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ExitCode, messageOf, UsageError } from '../../core/errors.js';
import { composeDirectory } from '../../core/paths.js';
import type { CommandResult } from './list.js';

/**
 * Copies the sample files into a folder, which is created if need be, and lists them.
 * @throws UsageError if one of them exists there already, or if the folder cannot be written.
 */
export async function samplesCommand(directory: string): Promise<CommandResult> {
  const source = join(composeDirectory(), 'examples', 'audit');
  const entries = await readdir(source, { withFileTypes: true });
  const names = entries.filter((entry) => entry.isFile()).map(({ name }) => name);
  const targets = names.map((name) => join(directory, name)).toSorted();
  const hint = 'Name another folder: patroni-chaos samples DIR';
  const taken = targets.find((target) => existsSync(target));
  if (taken !== undefined) throw new UsageError(`${taken} exists already, so nothing was copied`, { hint });
  try {
    await mkdir(directory, { recursive: true });
    // Not copyFile, which would keep the mode of a read-only installation.
    for (const name of names)
      await writeFile(join(directory, name), await readFile(join(source, name)), { flag: 'wx' });
  } catch (error) {
    throw new UsageError(`cannot write the samples: ${messageOf(error)}`, { hint });
  }
  return { exitCode: ExitCode.pass, stdout: `${targets.join('\n')}\n` };
}
