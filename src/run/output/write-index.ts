import { stampVersion } from '../../core/harness-version.js';
import { packageVersion } from '../../core/paths.js';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { indexPage } from '../../verdict/report/run-index/page.js';
import type { Found } from '../../verdict/report/run-index/run-index.js';
import { writeIndexFiles } from './index-files.js';
import { linkToIndex } from './links.js';

/**
 * Writes `index.html` and `index.md` of many runs. Their paths are relative to that folder.
 * @throws as writeIndexFiles
 */
export async function writeIndex(folder: string, found: readonly Found[]): Promise<void> {
  const results = found.flatMap((one) => ('result' in one ? one.result : []));
  const page = indexPage(found, stampVersion(packageVersion(), results));
  await writeIndexFiles(folder, { html: toHtml(page), markdown: toMarkdown(page) });
  for (const one of found) if ('hasReport' in one && one.hasReport) await linkToIndex(folder, one.path);
}
