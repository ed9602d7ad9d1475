import { resolve } from 'node:path';
import { KEEPALIVED_INCLUDE } from '../../../cluster/components/keepalived/statements.js';
import type { FileLine } from '../../../core/user-text.js';
import { readWithIncludes } from '../../../cluster/deployment/includes.js';
import type { Found } from './file-list.js';

const FORMATS = {
  keepalived: { what: 'a keepalived.conf', code: 'IMPORT_VIRTUAL_IP', include: KEEPALIVED_INCLUDE },
  pgbouncer: { what: 'a pgbouncer.ini', code: 'IMPORT_PGBOUNCER', include: /^\s*%include\s+(.*\S)/ },
};

/** A file that a program starts with. */
export interface MainFile {
  file: Found;
  /** With those of the included files in their places. */
  lines: FileLine[];
  included: string[];
}

/** Whether a file that shows no kind of its own may be a keepalived.conf of includes. */
export function mayInclude(text: string): boolean {
  return (
    text.includes('include') && text.split('\n').some((line) => KEEPALIVED_INCLUDE.test(line) && !line.includes(';'))
  );
}

/**
 * The files that no other includes. One of `unknown` is among them if it includes one of `files`.
 * @throws UsageError, as readWithIncludes.
 */
export async function mainFiles(
  kind: keyof typeof FORMATS,
  files: readonly Found[],
  unknown: readonly Found[] = [],
): Promise<MainFile[]> {
  const all: MainFile[] = [];
  const isAmong = (paths: readonly string[], { path }: Found): boolean =>
    paths.some((one) => resolve(one) === resolve(path));
  for (const file of files.length === 0 ? [] : [...files, ...unknown]) {
    const reading = readWithIncludes(file.path, FORMATS[kind]);
    const lines = files.includes(file) ? await reading : await reading.catch(() => []);
    const included = [...new Set(lines.map(({ path }) => path))].filter((path) => path !== file.path);
    if (files.includes(file) || files.some((one) => isAmong(included, one))) all.push({ file, lines, included });
  }
  return all.filter(({ file }) => !all.some(({ included }) => isAmong(included, file)));
}
