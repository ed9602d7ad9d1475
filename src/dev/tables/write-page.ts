import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../core/paths.js';
import { sectionOf, withSection } from './readme-sections.js';

/** Reads a generated section of a page, whose path is relative to the package. */
export function readSection(page: string, name: string): string {
  return sectionOf(readFileSync(join(packageRoot(), page), 'utf8'), name);
}

/** Replaces generated sections of a page, and formats it. @throws ExecaError if it cannot be formatted. */
export async function writeSections(page: string, sections: Record<string, string>): Promise<void> {
  const path = join(packageRoot(), page);
  let text = readFileSync(path, 'utf8');
  for (const [name, content] of Object.entries(sections)) text = withSection(text, name, content);
  writeFileSync(path, text);
  await execa('oxfmt', [path], { cwd: packageRoot(), preferLocal: true });
}
