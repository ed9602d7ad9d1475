import { readFile, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../core/paths.js';

/**
 * Writes dist/.npmignore, so that the package has only the declarations that its exports reach. The others stay in
 * dist/, because an incremental build would not write them again. It runs in `prepare`, since npm runs no `prepack`
 * when it installs from a git URL.
 */

const root = packageRoot();
const build = join(root, 'dist');
const manifest = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as {
  exports: Record<string, string | { types: string }>;
};
const entries = Object.values(manifest.exports).flatMap((to) => (typeof to === 'string' ? [] : join(root, to.types)));

const listing = ['--listFilesOnly', '--ignoreConfig', '--module', 'nodenext', ...entries];
const { stdout: files } = await execa('tsc', listing, { cwd: root, preferLocal: true, lines: true });
const reached = files.map((file) => relative(build, file)).filter((path) => !path.startsWith('..'));
await writeFile(join(build, '.npmignore'), ['*.d.ts', ...reached.map((path) => `!/${path}`), ''].join('\n'));
