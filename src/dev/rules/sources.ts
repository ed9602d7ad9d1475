import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../core/paths.js';

export interface SourceFile {
  /** Below the folder that was read, with slashes. */
  path: string;
  text: string;
}

/** Every TypeScript file below src/, or every file with another ending below another folder of the repository. */
export function sourceFiles(folder = 'src', ending = '.ts'): SourceFile[] {
  const root = join(packageRoot(), folder);
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith(ending))
    .map((path) => ({ path: path.replaceAll('\\', '/'), text: readFileSync(join(root, path), 'utf8') }));
}

/** Tests and their tools may reach for anything. */
export function isExempt({ path }: SourceFile): boolean {
  return path.endsWith('.test.ts') || path.includes('testing/');
}

/** The comments of a TypeScript file. Parsing all files would take ten times as long. */
export function commentsOf(text: string): string {
  return (text.match(/(?<=^|[\s({[,;])(\/\*[\s\S]*?\*\/|\/\/[^\n]*)/g) ?? []).join('\n');
}
