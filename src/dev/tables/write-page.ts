import { writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { packageRoot } from '../../core/paths.js';

/** Writes a page of this project, formatted as `npm run lint` demands. @throws ExecaError if it cannot be formatted. */
export async function writePage(path: string, text: string): Promise<void> {
  writeFileSync(path, text);
  await execa('oxfmt', [path], { cwd: packageRoot(), preferLocal: true });
}
