import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { withLinksInto } from '../attachment.js';
import type { RunOutcome } from '../outcome.js';

/** Gives a test the verdict as an annotation, and the page as an attachment. */
export async function attachReport(
  { result, directory }: RunOutcome,
  { annotate }: Pick<TestContext, 'annotate'>,
): Promise<void> {
  await annotate(`${result.verdict}: ${result.headline}`, 'patroni-chaos');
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
