import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { TestContext } from 'vitest';
import { shownPath } from '../../../core/shown-path.js';
import type { RunOutcome } from '../outcome.js';

/** Gives a test the verdict as an annotation, and the page as an attachment. */
export async function attachReport(
  { result, directory }: RunOutcome,
  { annotate }: Pick<TestContext, 'annotate'>,
): Promise<void> {
  await annotate(`${result.verdict}: ${result.headline}`, 'patroni-chaos');
  await annotate(`report: ${shownPath(join(directory, 'report.html'))}`, 'patroni-chaos');
  const own = await mkdtemp(join(tmpdir(), 'patroni-chaos-'));
  try {
    const path = join(own, 'report.html');
    const page = await readFile(join(directory, 'report.html'), 'utf8');
    await writeFile(path, withLinksInto(directory, page));
    // Short: vitest makes the attachment's file name of it. It takes a copy.
    await annotate(`${result.scenario} report`, 'patroni-chaos', { path, contentType: 'text/html' });
  } finally {
    await rm(own, { recursive: true, force: true });
  }
}

/** A report for use outside its folder: links to the files beside it become links to those files' full paths. */
export function withLinksInto(directory: string, page: string): string {
  const target = pathToFileURL(`${resolve(directory)}/`).href;
  return page.replace(/href="(?!#|[a-z]+:)([^"]+)"/g, (_all, path: string) => `href="${target}${path}"`);
}
