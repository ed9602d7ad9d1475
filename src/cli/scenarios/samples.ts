import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { ExitCode, messageOf, UsageError } from '../../core/errors.js';
import { composeDirectory } from '../../core/paths.js';
import type { CommandResult } from './list.js';

/** The folders of compose/examples that are copied, each with its place among the samples. */
const FOLDERS = { audit: '.', 'failover-tests': 'failover-tests', services: 'services', pytest: 'pytest' };
/** What a command or a test leaves in those folders if it is started there. */
const LEFT_BY_USE = /(^|\/)(node_modules|reports|target|__pycache__|\.pytest_cache|\.vitest)\b/;

/**
 * Copies the sample files into a folder, which is created if need be, and lists them.
 * @throws UsageError if one of them exists there already, or if the folder cannot be written.
 */
export async function samplesCommand(directory: string): Promise<CommandResult> {
  const copies = await listCopies(directory);
  const targets = copies.map(({ target }) => target);
  const hint = 'Name another folder: patroni-chaos samples DIR';
  const taken = targets.find((target) => existsSync(target));
  if (taken !== undefined) throw new UsageError(`${taken} exists already, so nothing was copied`, { hint });
  try {
    for (const { source, target } of copies) {
      await mkdir(dirname(target), { recursive: true });
      // Not copyFile, which would keep the mode of a read-only installation.
      await writeFile(target, await readFile(source), { flag: 'wx' });
    }
  } catch (error) {
    throw new UsageError(`cannot write the samples: ${messageOf(error)}`, { hint });
  }
  return { exitCode: ExitCode.pass, stdout: `${targets.join('\n')}\n` };
}

async function listCopies(directory: string): Promise<{ source: string; target: string }[]> {
  const folders = Object.entries(FOLDERS).map(async ([name, place]) => {
    const root = join(composeDirectory(), 'examples', name);
    const entries = await readdir(root, { withFileTypes: true, recursive: true });
    const paths = entries
      .filter((entry) => entry.isFile())
      .map((entry) => relative(root, join(entry.parentPath, entry.name)));
    // npm leaves a .gitignore out of a package, so ours has no dot.
    return paths
      .filter((path) => !LEFT_BY_USE.test(path))
      .toSorted()
      .map((path) => ({
        source: join(root, path),
        target: join(directory, place, path.replace(/^gitignore$/, '.$&')),
      }));
  });
  return (await Promise.all(folders)).flat();
}
